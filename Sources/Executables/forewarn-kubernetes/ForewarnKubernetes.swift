internal import ArgumentParser
internal import HealthModel
internal import KubernetesAdapter

@main
struct ForewarnKubernetes: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "forewarn-kubernetes",
        abstract: "Drains Kubernetes nodes whose hardware fails. The Helm chart runs it.",
        subcommands: [Node.self, Controller.self])

    struct Node: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "node", abstract: "Publishes this node's hardware conditions.")

        @Option(help: "The node's name in Kubernetes.") var name: String
        @Option(help: "The daemon's read-only socket.") var socket: String = "/run/forewarn/api.sock.ro"

        func run() throws { try KubernetesAdapter.publishConditions(node: name, socket: socket) }
    }

    struct Controller: ParsableCommand {
        enum Mode: String, ExpressibleByArgument, CaseIterable {
            case shadow, act
        }

        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "controller", abstract: "Cordons failing nodes and evicts their pods.")

        @Option(help: "This replica's name in the Lease.") var identity: String
        @Option(help: "In shadow mode it only reports what it would do.") var mode: Mode = .shadow
        @Option(help: "The most nodes drained at once, such as 2 or 10%.") var maxDrained: DrainBudget = .standard

        func run() throws { try KubernetesAdapter.control(acts: mode == .act, budget: maxDrained, identity: identity) }
    }
}

extension DrainBudget: ExpressibleByArgument {
    package init?(argument: String) { self.init(argument) }
}
