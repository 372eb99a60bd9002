internal import Cluster
internal import HealthModel

/// One copy's place in the running cluster.
struct ClusterSite: RepairSite {
    let id: String
    let local: String
    let cluster: ClusterAccess

    func primary() async throws -> String? { try await situation()?.primary }

    func generation() async throws -> Generation? {
        SuccessionRecord(of: id, in: try await cluster.read()).flatMap { $0.isGuarded ? $0.succession.generation : nil }
    }

    /// nil while the database has no primary.
    func situation() async throws -> RepairSituation? {
        let cib: CIBReading = try await cluster.read()
        guard PacemakerBoolean.holds(cib.tree["have-quorum"]), let record = SuccessionRecord(of: id, in: cib),
            let primary: String = record.primary
        else { return nil }
        return RepairSituation(
            local: local, primary: primary, localHost: Self.host(of: local, for: id, in: cib),
            primaryHost: Self.host(of: primary, for: id, in: cib), succession: record.succession,
            isUnstartable: record.instances[local] == .unstartable)
    }

    /// The mysql agent replicates from the address in this node attribute, if there is one.
    static func host(of node: String, for id: String, in cib: CIBReading) -> String {
        cib.permanentAttributes(of: node)["\(id)_mysql_master_IP"] ?? node
    }

    func keepStopped(_ isStopped: Bool) async throws {
        let ban: String = CIBReading.rejoinBan(of: id, on: local)
        try await cluster.edit("constraints") { constraints, cib in
            guard isStopped else { return constraints.children.removeAll { $0["id"] == ban } }
            guard !cib.hasRejoinBan(of: id, on: local) else { return }
            let clone: String = SuccessionRecord(of: id, in: cib)?.clone ?? id
            constraints.children.append(
                XMLTree("rsc_location", ["id": ban, "rsc": clone, "node": local, "score": "-INFINITY"]))
        }
        guard isStopped else { return }
        await wait(.seconds(600)) {
            let record: SuccessionRecord? = SuccessionRecord(of: id, in: try await cluster.read())
            return ![.promoted, .unpromoted].contains(record?.instances[local])
        }
        await settle()
    }

    /// Pacemaker may still be starting this copy, or promoting another.
    func settle() async { await wait(.seconds(120)) { try await cluster.isIdle() } }

    /// Lets Pacemaker try a failed copy again.
    /// - Returns: whether it had failed.
    @discardableResult
    func forgetFailures() async throws -> Bool {
        let names: some Sequence<String> = try await cluster.read().transientAttributes(of: local).keys
        guard names.contains(where: { $0.hasPrefix("fail-count-\(id)#") }) else { return false }
        try await cluster.cleanUp(id, on: local)
        return true
    }

    /// Returns once the condition holds, or after that time. The caller looks at the outcome itself.
    func wait(_ limit: Duration, until holds: () async throws -> Bool) async {
        let deadline: ContinuousClock.Instant = .now + limit
        while .now < deadline, (try? await holds()) != true, (try? await Task.sleep(for: .milliseconds(300))) != nil {}
    }
}
