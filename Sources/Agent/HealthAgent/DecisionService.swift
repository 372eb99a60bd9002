internal import AgentCore
internal import HealthModel
package import LinuxAccess
internal import ServiceLifecycle

/// Runs the decision loop until the daemon is asked to stop. Its end for any other reason is the daemon's end: a node
/// whose judge is gone must not look alive.
package struct DecisionService: Service {
    let loop: AgentRuntime
    let notifier: ServiceNotifier
    let isReady: @Sendable () -> Bool

    package init(
        loop: AgentRuntime, notifier: ServiceNotifier = ServiceNotifier(),
        isReady: @escaping @Sendable () -> Bool = { true }
    ) {
        self.loop = loop
        self.notifier = notifier
        self.isReady = isReady
    }

    package func run() async throws {
        await loop.send(.started)
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                await work(&group)
            }
        }
        notifier.stopping()
        await loop.stop()
    }

    private func work(_ group: inout DiscardingTaskGroup) async {
        var saidReady = false
        while !Task.isCancelled {
            await loop.wake()
            if !saidReady, isReady() {
                notifier.ready()
                saidReady = true
            }
            notifier.watchdog()
            // Beside the loop: the search takes its time, and the next wake must not wait for it.
            group.addTask { await loop.noteOtherwise() }
            let due = await loop.read { $1.age(at: $0.nextWake(at: $1)) }
            let pause = min(due, notifier.watchdogPeriod ?? .seconds(3600))
            await loop.signal.wait(atMost: pause)
        }
    }
}

/// Says our statement every period, and sooner when attrd has lost our attributes. Ends only with the daemon.
package struct HeartbeatService: Service {
    let loop: AgentRuntime

    package init(loop: AgentRuntime) {
        self.loop = loop
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                if let rest = await loop.read({ $0.quietTime(at: $1) }) { try? await Task.sleep(for: rest) }
                await loop.beat()
                let interval = await loop.read { machine, _ in machine.settings.heartbeatInterval }
                let due = ContinuousClock.now + interval
                // Only a cancelled sleep throws: the loop's condition ends it.
                guard (try? await Task.sleep(for: interval / 2)) != nil else { continue }
                if await !loop.attributeIsLost() { try? await Task.sleep(until: due) }
            }
        }
    }
}
