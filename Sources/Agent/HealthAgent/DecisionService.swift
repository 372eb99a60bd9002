internal import HealthModel
package import LinuxAccess
internal import ServiceLifecycle

/// Runs the decision loop until the daemon is asked to stop. Its end for any other reason is the daemon's end: a node
/// whose judge is gone must not look alive.
package struct DecisionService: Service {
    let loop: DecisionLoop
    let notifier: ServiceNotifier
    let isReady: @Sendable () -> Bool

    package init(
        loop: DecisionLoop, notifier: ServiceNotifier = ServiceNotifier(),
        isReady: @escaping @Sendable () -> Bool = { true }
    ) {
        self.loop = loop
        self.notifier = notifier
        self.isReady = isReady
    }

    package func run() async throws {
        await loop.started()
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                await work(&group)
            }
        }
        notifier.stopping()
        await loop.stopped()
    }

    private func work(_ group: inout DiscardingTaskGroup) async {
        var saidReady = false
        while !Task.isCancelled {
            if let long = await loop.wake() {
                group.addTask { await loop.carryOut(long) }
            }
            if !saidReady, isReady() {
                notifier.ready()
                saidReady = true
            }
            notifier.watchdog()
            // Beside the loop: the search takes its time, and the next wake must not wait for it.
            group.addTask { await loop.noteOtherwise() }
            let due = await loop.nextWake().nanoseconds - loop.time.now().nanoseconds
            let pause = min(.nanoseconds(max(0, due)), notifier.watchdogPeriod ?? .seconds(3600))
            await loop.signal.wait(atMost: pause)
        }
    }
}

/// Says our statement every period, and sooner when attrd has lost our attributes. Ends only with the daemon.
package struct HeartbeatService: Service {
    let loop: DecisionLoop

    package init(loop: DecisionLoop) {
        self.loop = loop
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                if let rest = await loop.restBeforeBeat() { try? await Task.sleep(for: rest) }
                await loop.beat()
                let interval = await loop.settings.heartbeatInterval
                let due = ContinuousClock.now + interval
                // Only a cancelled sleep throws: the loop's condition ends it.
                guard (try? await Task.sleep(for: interval / 2)) != nil else { continue }
                if await !loop.attributeIsLost() { try? await Task.sleep(until: due) }
            }
        }
    }
}
