internal import AgentCore
internal import HealthModel
internal import HealthPolicy
internal import LinuxAccess

/// Keeps the fence agent's hint current. Every failure leaves a hint that expires, and the agent then takes no head start.
package struct FencingHintFile: Sendable {
    private static let renewal: Duration = .seconds(10)

    private let path: String
    private var advisor: FencingAdvisor = FencingAdvisor()
    private var written: (hint: FencingHint, at: MonotonicInstant)?

    package init(besideSocket socket: String) {
        path =
            socket[..<(socket.lastIndex(of: "/").map(socket.index(after:)) ?? socket.startIndex)] + FencingHint.fileName
    }

    mutating func update(_ machine: AgentStateMachine, at now: MonotonicInstant) {
        let hint: FencingHint? = machine.cluster.view.flatMap {
            advisor.hint(
                view: $0, statements: machine.cluster.statements.all, replicas: machine.assessment.replicas,
                isPeerReporting: $0.peers.allSatisfy { peer in machine.engine.isReporting(peer.name, at: now) }, at: now
            )
        }
        guard let hint, written.map({ $0.hint != hint || $0.at.age(at: now) >= Self.renewal }) ?? true else { return }
        let expiry: MonotonicInstant = now.advanced(by: machine.settings.heartbeatInterval + .seconds(30))
        guard (try? PrivateFile.replace(path, with: Array(hint.line(until: expiry).utf8))) != nil else { return }
        written = (hint, now)
    }
}
