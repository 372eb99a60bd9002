internal import HealthModel

/// Adds the nodes' stalls to a view, and what a power-off of a hung peer would lead to.
actor HangWatch {
    /// A silent controller takes seconds to find.
    private static let repetition: Duration = .seconds(10)

    nonisolated let exchange: StallExchange
    private let runner: any CommandRunner
    private let ledger: FencingLedger
    private let clock: ActuatorClock
    /// By node.
    private var examined: [String: (revision: String?, at: MonotonicInstant, lost: [String]?, isSilent: Bool)] = [:]

    init(link: any StallLink, runner: any CommandRunner, ledger: FencingLedger, clock: ActuatorClock) {
        exchange = StallExchange(link: link, clock: clock)
        (self.runner, self.ledger, self.clock) = (runner, ledger, clock)
    }

    /// Changes with what `describing` adds.
    nonisolated var state: String {
        exchange.stalls.map { "\($0.key) \($0.value)" }.sorted().joined()
            + (exchange.isReporterMissing ? "missing" : "")
    }

    func describing(_ observed: ClusterView, _ cib: CIBReading) async -> ClusterView {
        var view: ClusterView = observed
        view.lacksStallReporter = exchange.isReporterMissing ? true : nil
        let stalls: [String: StallView] = exchange.stalls
        for (index, node) in observed.nodes.enumerated() where node.online {
            view.nodes[index].stall = stalls[node.id]
            guard stalls[node.id]?.phase == .hung, node.name != view.localNode else { continue }
            await examine(node.name, observed, cib)
            view.nodes[index].stall?.lost = examined[node.name]?.lost
            view.nodes[index].stall?.isControllerSilent = examined[node.name]?.isSilent == true ? true : nil
        }
        for (index, node) in observed.nodes.enumerated() where !node.online {
            guard let record: FencingRecord = node.lastFencing, record.succeeded,
                await ledger.wasForHang(node.name, completed: record.completed)
            else { continue }
            view.nodes[index].lastFencing?.wasForHang = true
        }
        return view
    }

    private func examine(_ node: String, _ view: ClusterView, _ cib: CIBReading) async {
        if let known = examined[node], known.revision == view.revision, known.at.age(at: clock.now()) < Self.repetition
        {
            return
        }
        let lost: [String]? = try? await CrashOutcome(of: node, cib: cib, view: view, runner: runner).lost
        var isSilent: Bool = false
        if !view.resources.contains(where: { $0.isWorkload && $0.nodes.contains(node) }),
            PlainWord.holds(node, limit: 255)
        {
            isSilent =
                (try? await runner.succeed(
                    PacemakerCommand(.crmadmin, ["-S", node, "--output-as=xml"], deadline: .seconds(3)))) == nil
        }
        examined[node] = (view.revision, clock.now(), lost, isSilent)
    }
}
