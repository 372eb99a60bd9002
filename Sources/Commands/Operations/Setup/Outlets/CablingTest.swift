internal import Cluster
internal import HealthModel
internal import PowerControl

/// `forewarn test-fence --outlets`: switches off one outlet at a time, and watches which BMC reports the loss.
package struct CablingTest {
    let node: String
    let outlets: [Outlet]
    /// The other running nodes. A miscabled outlet may feed any of them.
    let others: [String]
    let supplies: (String) throws -> PowerSupplies
    let tell: (String) -> Void
    var isInterrupted: () -> Bool = { Interruption.isRequested }
    /// Covers a Redfish service that caches its readings.
    var patience: Duration = .seconds(45)

    package static func run(node: String, from host: LocalNode, tell: @escaping (String) -> Void) async throws {
        try LocalNode.requireRoot(for: "test-fence --outlets")
        let cib: CIBReading = try await host.cluster.read()
        let local: String = try await host.cluster.localName()
        let view: ClusterView = try await SchedulerRun(.nothing, on: cib, runner: host.runner).view(from: local)
        let test: CablingTest = CablingTest(
            node: node, outlets: try outlets(of: node, in: cib, view: view),
            others: cib.onlineMembers.filter { $0 != node },
            supplies: NodeSupplies(local: local).read, tell: tell)
        Interruption.watch()
        try await test.run()
    }

    static func outlets(of node: String, in cib: CIBReading, view: ClusterView) throws(OperationsError) -> [Outlet] {
        guard let state = view.nodes.first(where: { $0.name == node }) else {
            throw OperationsError("The cluster has no node \(node). Check the names with crm_node --list.")
        }
        let fencing: FencingConfiguration = FencingConfiguration(cib)
        guard let outlets = Outlet.levels(of: node, in: fencing).first else {
            throw OperationsError("\(node) has no outlets. Add them with forewarn setup --outlet \(node)=ADDRESS:PLUG.")
        }
        if let fault = OutletCheck(fencing: fencing).diagnoses(of: node).first { throw OperationsError(fault.text) }
        guard state.standby, !state.unclean,
            !view.resources.contains(where: { $0.isWorkload && $0.nodes.contains(node) })
        else {
            throw OperationsError(
                "\(node) is not drained, and the test could cut its power. Run forewarn drain on it first.")
        }
        return outlets
    }

    func run() async throws {
        for outlet in outlets where try await !outlet.isOn() { throw OperationsError(OutletCheck.readsOff(outlet)) }
        let count: Int = try requireRedundancy(of: node)
        guard count <= outlets.count else {
            throw OperationsError(
                OutletCheck.tooFew(outlets.count, supplies: count, of: node)
                    + " Run forewarn setup with all its outlets.")
        }
        var proved: Set<Set<String>> = []
        for outlet in outlets {
            for name in others + [node] { try requireRedundancy(of: name) }
            try requireNoInterruption()
            guard proved.insert(try await prove(outlet)).inserted else {
                throw OperationsError(
                    "Two outlets of \(node) affect the same power supply, so another is unproved. Check the cables.")
            }
            guard try await wait(for: { (try? supplies(node))?.lost.isEmpty == true ? true : nil }) != nil else {
                throw OperationsError(
                    "\(node) still reports lost input although \(outlet) is on again. Check that power supply.")
            }
        }
        tell("Each power supply of \(node) has its own outlet. All outlets are on.")
    }

    @discardableResult
    private func requireRedundancy(of name: String) throws(OperationsError) -> Int {
        let found: PowerSupplies
        do { found = try supplies(name) } catch {
            throw OperationsError("The test needs the state of the power supplies of \(name). \(error)")
        }
        guard found.count > 1, found.lost.isEmpty else {
            throw OperationsError(
                "\(name) has no redundant power, so switching one outlet could stop it. "
                    + (found.lost.isEmpty ? "Trace the cables by hand." : "Restore its failed supply first."))
        }
        return found.count
    }

    /// - Returns: the supplies that the outlet feeds.
    private func prove(_ outlet: Outlet) async throws -> Set<String> {
        tell("Switching off \(outlet) ...")
        let lost: Set<String>?
        do {
            try await outlet.turn(on: false)
            lost = try await wait { try loss(by: outlet) }
        } catch {
            // A command that failed may still have arrived.
            try await restore(outlet)
            throw error
        }
        if let lost { tell("  \(node) reports lost input (\(lost.sorted().listed)).") }
        try await restore(outlet)
        guard let lost else {
            throw OperationsError(
                "\(node) reported no lost input while \(outlet) was off, so fencing may leave it running. Correct the cables or the outlet's number."
            )
        }
        return lost
    }

    private func loss(by outlet: Outlet) throws(OperationsError) -> Set<String>? {
        let lost: Set<String> = (try? supplies(node))?.lost ?? []
        if let victim = others.first(where: { (try? supplies($0))?.lost.isEmpty == false }) {
            throw OperationsError(
                "Miscabled: \(outlet) feeds \(victim), but is configured for \(node). Correct the cables or the outlet's number."
            )
        }
        return lost.isEmpty ? nil : lost
    }

    private func restore(_ outlet: Outlet) async throws(OperationsError) {
        for remaining in (0..<3).reversed() {
            do {
                try await outlet.turn(on: true)
                return tell("  The outlet is on.")
            } catch {
                if remaining == 0 {
                    throw OperationsError("Switch on \(outlet) by hand: it may still be OFF. \(error)")
                }
            }
        }
    }

    private func wait<Value>(for value: () throws -> Value?) async throws -> Value? {
        let end: ContinuousClock.Instant = .now + patience
        while true {
            try requireNoInterruption()
            if let found = try value() { return found }
            guard .now < end else { return nil }
            try await Task.sleep(for: .seconds(1))
        }
    }

    private func requireNoInterruption() throws(OperationsError) {
        if isInterrupted() { throw OperationsError("The test was interrupted. All outlets are on.") }
    }
}
