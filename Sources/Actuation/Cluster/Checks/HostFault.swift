package import HealthModel

/// A fault that only root on one node can find. `forewarn check-host` publishes these as a transient node attribute.
package struct HostFault: Equatable, Sendable {
    package static let attribute: String = "forewarn-host-faults"

    private enum Kind: CaseIterable {
        case login, asynchronous, definition, unfenced, stockAgent, stockGuestAgent, databaseSetting, unconfirmedBMC

        var code: CheckCode {
            switch self {
            case .login: .migrationLogin
            case .asynchronous: .drbdProtocol
            case .definition: .guestDefinition
            case .unfenced: .drbdFencing
            case .stockAgent: .databaseAgent
            case .stockGuestAgent: .guestAgent
            case .databaseSetting: .databaseSetting
            case .unconfirmedBMC: .enrolment
            }
        }
    }

    private let kind: Kind
    /// The target of the login, the guest, the DRBD resource, the database, `DATABASE@SETTING`, or the fence device.
    private let subject: String

    /// nil for a check that is not published.
    package init?(check: CheckCode, subject: String) {
        guard let kind: Kind = Kind.allCases.first(where: { $0.code == check }), PlainWord.holds(subject, limit: 255)
        else { return nil }
        (self.kind, self.subject) = (kind, subject)
    }

    /// The attribute's value.
    package static func text(of faults: [HostFault]) -> String {
        Set(faults.map { "\($0.kind.code):\($0.subject)" }).sorted().joined(separator: " ")
    }

    static func published(in cib: CIBReading, online nodes: [String]) -> [Check] {
        let checks: [String: GuestChecks] = nodes.reduce(into: [:]) { $0[$1] = GuestChecks(of: $1, in: cib) }
        let guests: [String] = cib.primitives.filter { $0.agent.isGuest }.map(\.id)
        let faults: [Check] = nodes.flatMap { node in
            (cib.transientAttributes(of: node)[attribute] ?? "").split(separator: " ").compactMap { word in
                let parts: [String] = word.split(separator: ":", maxSplits: 1).map(String.init)
                guard parts.count == 2,
                    let fault: HostFault = HostFault(check: CheckCode(rawValue: parts[0]), subject: parts[1]),
                    fault.kind != .login || nodes.contains(fault.subject),
                    fault.kind != .definition || guests.contains(fault.subject), fault.kind != .stockAgent,
                    fault.kind != .stockGuestAgent,
                    fault.kind != .databaseSetting || cib.primitives.contains(where: { $0.id == fault.database })
                else { return nil }
                return fault.check(on: node, cause: checks[node]?.entries[fault.subject]?.cause ?? "")
            }
        }
        return faults + stockAgents(in: cib) + guests.compactMap { GuestChecks.disagreements(of: $0, among: checks) }
    }

    /// The nodes that have not said that they could run Forewarn's agent for a resource under a stock agent.
    package static func nodesWithoutAgent(for id: String, in cib: CIBReading) -> [String] {
        let kind: Kind = cib.resources[id]?.agent.isGuest == true ? .stockGuestAgent : .stockAgent
        return cib.memberNames.filter {
            cib.transientAttributes(of: $0)[attribute]?.split(separator: " ").contains("\(kind.code):\(id)") != true
        }
    }

    /// Only once the remedy is possible, so that a rolling upgrade can finish first.
    private static func stockAgents(in cib: CIBReading) -> [Check] {
        SuccessionRecord.databases(in: cib).filter {
            !$0.isGuarded && nodesWithoutAgent(for: $0.resource, in: cib).isEmpty
        }
        .map { stockAgent(of: $0.resource) }
    }

    package static func stockAgent(of id: String) -> Check {
        let command: String = "forewarn protect database \(id.shellWord)"
        return Check(
            .databaseAgent, subject: id, affects: .crashRecovery,
            "\(id) can lose acknowledged writes in a move or a network split",
            detail: "it runs under the stock resource agent, which checks no promotion", remedy: "Run \(command).",
            commands: [ShellCommand(command)])
    }

    private var database: String { String(subject.prefix { $0 != "@" }) }

    private func check(on node: String, cause: String) -> Check {
        let summary: String =
            switch kind {
            case .login: "\(node) cannot log in to libvirt on \(subject) to migrate guests"
            case .asynchronous: "DRBD resource \(subject) on \(node) can lose acknowledged writes"
            case .definition: cause.isEmpty ? "\(subject) has failed its check on \(node)" : cause
            case .unfenced: "DRBD resource \(subject) on \(node) has no working fencing"
            case .unconfirmedBMC: "the BMC of \(subject) does not have the UUID of \(node)"
            case .stockAgent, .stockGuestAgent: Self.stockAgent(of: subject).summary
            case .databaseSetting:
                "\(database) on \(node) is not set up for failover (\(subject.dropFirst(database.count + 1)))"
            }
        return Check(
            kind.code, subject: "\(node)/\(subject)", affects: kind == .login ? .evacuation : .crashRecovery,
            summary,
            remedy: "Run forewarn doctor on \(node), and forewarn check-host there after the repair.")
    }
}
