package import AgentCore
internal import FoundationEssentials
package import HealthModel
internal import HealthPolicy
internal import LinuxAccess

extension Reply {
    package init(_ view: ClusterView) {
        self = .view(view, view.nodes.map { ReceivedStatement(node: $0.name, text: $0.statement) })
    }

    package init(statements: [String: String]) {
        self = .statements(statements.map(ReceivedStatement.init(node:text:)))
    }
}

extension ReceivedStatement {
    /// - Parameter text: the node's attribute; nil if it has none.
    package init(node: String, text: String?) {
        let reading: StatementReading = Self.reading(text)
        let release: String? =
            if case .malformed = reading { text.flatMap(Self.release(ofAnotherFormat:)) } else { nil }
        self.init(node: node, reading: reading, release: release)
    }

    /// `v` and `release` mean the same in every format.
    private static func release(ofAnotherFormat text: String) -> String? {
        struct Head: Decodable {
            var v: Int
            var release: String
        }
        guard text.utf8.count <= sizeLimit, let head = try? JSONDecoder().decode(Head.self, from: Data(text.utf8)),
            head.v != PeerStatement.currentVersion
        else { return nil }
        return Printable.clean(head.release, limit: 64)
    }

    /// Any member of the cluster's group can write anything there: what is no statement of our version is malformed,
    /// and says nothing about health.
    private static func reading(_ text: String?) -> StatementReading {
        guard let text else { return .absent }
        guard text.utf8.count <= sizeLimit else {
            return .malformed("it has \(text.utf8.count) bytes, and the limit is \(sizeLimit)")
        }
        struct Version: Decodable { var v: Int }
        let data = Data(text.utf8)
        guard let version = try? JSONDecoder().decode(Version.self, from: data) else {
            return .malformed("it is not a JSON object with a version")
        }
        guard version.v == PeerStatement.currentVersion else {
            return .malformed("it has version \(version.v), this agent reads version \(PeerStatement.currentVersion)")
        }
        guard let statement = try? JSONDecoder().decode(PeerStatement.self, from: data) else {
            return .malformed("it is not a statement of version \(version.v)")
        }
        guard isPlausible(statement) else {
            return .malformed("a value is out of range, empty or too long")
        }
        return .statement(statement.printable)
    }

    /// In bytes; the attribute holds 1024.
    private static let sizeLimit = 4096

    /// A score off the scale would make its node the best target that there is.
    private static func isPlausible(_ statement: PeerStatement) -> Bool {
        let words =
            [
                statement.boot, statement.mode.rawValue, statement.intent?.nonce, statement.powerOff?.nonce,
                statement.moved?.nonce, statement.relayed?.nonce,
            ] + (statement.environment ?? [])
        return [statement.score, statement.scoreWithoutBMC].allSatisfy { (0...100).contains($0 ?? 0) }
            && words.count <= 17
            && words.allSatisfy { ($0 ?? "-").utf8.count <= 64 && $0?.isEmpty != true }
            && (statement.powerOff?.reason ?? "").utf8.count <= 256
            && (-1_000_000...0).contains(statement.intent?.value ?? 0)
    }
}

extension PeerStatement {
    /// As it may be shown, logged and journalled: anybody in the cluster's group can write a statement, and a line of his
    /// own on a person's terminal with it. Our own agents say nothing that this changes.
    var printable: PeerStatement {
        var word = self
        word.boot = Printable.clean(boot, limit: 64)
        word.mode = AgentMode(rawValue: Printable.clean(mode.rawValue, limit: 64))
        word.why = why.map { Printable.clean($0, limit: PeerStatement.longestWhy) }
        word.release = release.map { Printable.clean($0, limit: 64) }
        word.version = version.map { Printable.clean($0, limit: 64) }
        word.intent?.nonce = Printable.clean(intent?.nonce ?? "", limit: 64)
        word.moved?.nonce = Printable.clean(moved?.nonce ?? "", limit: 64)
        word.relayed?.nonce = Printable.clean(relayed?.nonce ?? "", limit: 64)
        word.powerOff?.peer = powerOff?.peer.map { Printable.clean($0, limit: 255) }
        word.powerOff?.nonce = Printable.clean(powerOff?.nonce ?? "", limit: 64)
        word.powerOff?.reason = Printable.clean(powerOff?.reason ?? "", limit: 256)
        word.environment = environment?.prefix(16).map { Printable.clean($0, limit: 64) }
        word.critical = critical?.prefix(16).map { Printable.clean($0, limit: 64) }
        word.unaffected = unaffected?.prefix(16).map { Printable.clean($0, limit: 64) }
        word.cannotFence = cannotFence?.prefix(16).map { Printable.clean($0, limit: 255) }
        word.addresses = addresses?.prefix(32).filter { InternetAddress.parse($0) != nil }
        return word
    }
}
