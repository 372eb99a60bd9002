/// Why the cluster could not be asked or told: a stable code for programs and one sentence for a person.
package struct ClusterError: Error, Equatable, CustomStringConvertible {
    /// Extensible; docs/reference/actuator.md lists them.
    package struct Code: RawRepresentable, Hashable, Sendable {
        package let rawValue: String

        package init(rawValue: String) {
            self.rawValue = rawValue
        }

        package static let noCluster = Code(rawValue: "no-cluster")
        package static let noPermission = Code(rawValue: "no-permission")
        package static let noCommand = Code(rawValue: "no-command")
        package static let timeout = Code(rawValue: "timeout")
        package static let commandFailed = Code(rawValue: "command-failed")
        package static let unreadableAnswer = Code(rawValue: "unreadable-answer")
        package static let simulationRefused = Code(rawValue: "simulation-refused")
        package static let notPermitted = Code(rawValue: "not-permitted")
        package static let busy = Code(rawValue: "busy")
        package static let badRequest = Code(rawValue: "bad-request")
        package static let stateDirectory = Code(rawValue: "state-directory")
        package static let notRunning = Code(rawValue: "actuator-not-running")
    }

    package var code: Code
    package var message: String

    package init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    package var description: String { message }
}
