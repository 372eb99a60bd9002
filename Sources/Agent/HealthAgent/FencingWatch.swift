package import HealthModel
internal import HealthPolicy
internal import ServiceLifecycle

/// Tries on a schedule whether this node could switch its peers off: the day of the crash is no day to learn that a password
/// was changed. Beside the decision loop, for a BMC takes its time.
package struct FencingWatch: Service {
    let loop: DecisionLoop
    let port: any FencingTestPort

    package init(loop: DecisionLoop, port: any FencingTestPort) {
        self.loop = loop
        self.port = port
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                let pause = await self.turn()
                // Only a cancelled sleep throws: the loop's condition ends it.
                try? await Task.sleep(for: pause)
            }
        }
    }

    /// Tests what is due.
    /// - Returns: how long to wait for the next turn.
    package func turn() async -> Duration {
        for node in await loop.nodesToTest() {
            do {
                await loop.tested(try await port.testFencing(of: node))
            } catch {
                // The cluster or the actuator cannot be asked, and that is the loop's own alarm. Nothing is known by it.
                return FencingBook.closeInterval
            }
        }
        return await loop.nextFencingTest()
    }
}

extension DecisionLoop {
    /// The peers whose turn it is. One that is off needs no fencing, and one that is in doubt is left to the fencer: what was
    /// said of them before is over.
    func nodesToTest() -> [String] {
        guard case .view(let view) = cluster else { return [] }
        let now = time.now()
        let nodes = view.stonithEnabled ? view.peers.filter { $0.online && !$0.unclean }.map(\.name) : []
        let gone = fencingBook.tests.filter { !nodes.contains($0.target) }
        for test in gone { troubles["fencing \(test.target)"] = nil }
        fencingBook.keep(nodes)
        if !gone.isEmpty { assess(fencingBook.tests, at: now, areAll: true) }
        return nodes.filter { fencingBook.due($0, at: now) <= now }
    }

    /// Takes what came of trying to switch a peer off.
    package func tested(_ test: FencingTest) {
        guard fencingBook.took(test) else { return }
        troubles["fencing \(test.target)"] = fencingBook.alarm(for: test.target, of: localNode)
        assess([test], at: test.testedAt, areAll: false)
    }

    /// The way of every reading: to the assessor, and into the history.
    private func assess(_ tests: [FencingTest], at instant: MonotonicInstant, areAll: Bool) {
        received(
            ProbeReport(
                probe: FencingTest.probe, source: "stonith_admin", sequence: 0, observedAt: instant,
                wallTime: Double(time.wall()), durationMilliseconds: 0, outcome: .complete,
                readings: tests.map { .measurement($0.measurement) }, sweep: areAll))
    }

    /// At most an interval: a node may join meanwhile.
    func nextFencingTest() -> Duration {
        guard case .view(let view) = cluster, view.stonithEnabled, view.peers.contains(where: \.online) else {
            return .seconds(5)
        }
        let now = time.now()
        let next = view.peers.map { now.age(at: fencingBook.due($0.name, at: now)) }.min() ?? FencingBook.closeInterval
        return min(max(next, .seconds(1)), FencingBook.closeInterval)
    }
}
