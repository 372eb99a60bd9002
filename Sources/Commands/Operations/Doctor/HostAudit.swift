internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// `forewarn check-host`: runs those of doctor's checks that need root on this node, and publishes the failures for status.
package struct HostAudit {
    private let node: LocalNode = LocalNode()
    private let configurationPath: String

    package init(configurationPath: String) {
        self.configurationPath = configurationPath
    }

    /// - Returns: the exit code, which is 0 once the result is published.
    package func run() async -> Int32 {
        BMCOperations.harden()
        let console: Console = Console()
        do {
            try LocalNode.requireRoot(for: "check-host")
            for line in try await publish() { console.say(line) }
            return console.output.end(0, program: "forewarn")
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 1
        }
    }

    func diagnoses(_ cib: CIBReading, of local: String) async -> [Diagnosis] {
        let patience: Duration = (try? Configuration.load(path: configurationPath))?.cluster.callDeadline ?? .zero
        return await DRBDCheck().diagnoses(cib) + DefinitionCheck.diagnoses(cib, of: local)
            + MigrationLoginCheck.diagnoses(
                cib, from: local, runner: node.runner, deadline: max(patience * 3, .seconds(30)))
    }

    private func publish() async throws -> [String] {
        guard let cib: CIBReading = try await node.readCIB() else { return ["Pacemaker does not run here."] }
        let local: String = try await node.cluster.localName()
        let failures: [Diagnosis] = await diagnoses(cib, of: local).filter { $0.status == .fail }
        let value: String = HostFault.text(of: failures.compactMap { HostFault(check: $0.check, subject: $0.subject) })
        if !value.isEmpty {
            try await node.cluster.setTransient(HostFault.attribute, to: value, of: local)
        } else if cib.transientAttributes(of: local)[HostFault.attribute] != nil {
            try await node.cluster.deleteTransient(HostFault.attribute, of: local)
        }
        return failures.isEmpty
            ? ["No fault was found in the guest definitions, migration logins or DRBD settings of \(local)."]
            : failures.map(\.text)
    }
}
