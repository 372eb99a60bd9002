package import HealthModel

/// What the copies of a database need from Pacemaker to talk to each other.
extension ClusterAccess {
    /// Sets a private attribute of this node. It is not in the CIB, so it interrupts no transition, and it ends with the
    /// node's membership.
    /// - Parameter value: nil withdraws it.
    package func share(_ name: String, _ value: String?) async throws(ClusterError) {
        try await runner.succeed(
            PacemakerCommand(.attrdUpdater, ["--private", "--name", name, "--update", value ?? Self.withdrawn]))
    }

    /// By node.
    package func shared(_ name: String) async throws(ClusterError) -> [String: String] {
        let query: PacemakerCommand = PacemakerCommand(.attrdUpdater, ["-Q", "-A", "-n", name, "--output-as=xml"])
        return try StatementReading.parse(await runner.run(query), named: name).filter { $0.value != Self.withdrawn }
    }

    /// Corosync delivers messages in one order. So a node whose controller answers has received every change that this
    /// node made before it asked.
    package func hasReceivedChanges(_ node: String) async -> Bool { await controllerState(of: node) != nil }

    /// Whether the DC has no transition under way at this moment.
    package func isIdle() async throws(ClusterError) -> Bool {
        let cib: CIBReading = try await read()
        guard let dc: String = cib.section("nodes").first(where: { $0["id"] == cib.tree["dc-uuid"] })?["uname"] else {
            return false
        }
        return await controllerState(of: dc) == "S_IDLE"
    }

    /// Changes a section of the configuration as it is now, and again if a resource agent has changed anything meanwhile.
    package func edit(_ section: String, _ edit: (inout XMLTree, CIBReading) -> Void) async throws(ClusterError) {
        for remaining in (0..<5).reversed() {
            let cib: CIBReading = try await read()
            var changed: XMLTree = cib.stored
            changed.edit(["configuration", section]) { edit(&$0, cib) }
            guard changed != cib.stored else { return }
            do {
                return try await change(from: cib, to: changed)
            } catch {
                guard error.code == .busy, remaining > 0 else { throw error }
            }
        }
    }

    /// - Parameter value: nil deletes the option.
    package func setOption(_ name: String, to value: String?) async throws(ClusterError) {
        try await runner.succeed(
            PacemakerCommand(.crmAttribute, ["--name", name] + (value.map { ["--update", $0] } ?? ["--delete"])))
    }

    /// The lag agents share the same word.
    private static let withdrawn: String = "none"

    private func controllerState(of node: String) async -> String? {
        let command: PacemakerCommand = PacemakerCommand(
            .crmadmin, ["-S", node, "--output-as=xml"], deadline: .seconds(10))
        let controller: XMLTree? = try? await runner.document(command).child("crmd")
        return controller?["result"] == "ok" ? controller?["state"] : nil
    }
}
