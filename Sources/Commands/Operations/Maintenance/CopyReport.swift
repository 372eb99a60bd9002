internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// `forewarn record-copy`, by which the lag agents and Pacemaker's alert keep a database's `Succession`.
package enum CopyReport {
    /// - Parameter words: the event, and for a measurement `STATE` or each `NODE=STATE`.
    /// - Returns: the exit code.
    package static func run(resource: String, node: String, words: [String], on host: LocalNode) async -> Int32 {
        do {
            try await SuccessionKeeper(host.cluster).record(try event(words), of: resource, on: node)
            return 0
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 1
        }
    }

    private static func event(_ words: [String]) throws(OperationsError) -> Succession.Event {
        func lag(_ text: some StringProtocol) -> ReplicaLag { ReplicaLag(rawValue: String(text)) ?? .unknown }
        switch words.first {
        case "promoted": return .promoted
        case "started": return .started
        case "changed": return .changed
        case "released": return .released
        case "replica" where words.count == 2: return .measuredReplica(lag(words[1]))
        case "primary":
            let pairs: [[Substring]] = words.dropFirst().map { $0.split(separator: "=") }.filter { $0.count == 2 }
            return .measuredPrimary(
                pairs.reduce(into: [:]) { $0[String($1[0])] = lag($1[1]) },
                hasQuorumDevice: TotemTimes.read().hasQuorumDevice)
        default:
            throw OperationsError("The event must be promoted, started, changed, released, replica STATE or primary.")
        }
    }
}
