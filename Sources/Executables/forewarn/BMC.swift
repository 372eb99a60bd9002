internal import AgentAPI
internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct BMC: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "bmc",
            abstract: "Looks at the BMC of a node, pins it to its fence device, or clears its event log.",
            discussion: "Needs no daemon, and a running cluster only to enrol; run it as root on a node.",
            subcommands: [Look.self, Enrol.self, Doctor.self, ClearSEL.self])

        struct Choice: ParsableArguments {
            @Argument(help: "The cluster node behind the BMC.") var node: String
            @Option(help: "The fence device, if several are for the node.") var device: String?
            @Option(help: "An option of fence_forewarn, as name=value, instead of the configured one; may be repeated.")
            var set: [String] = []
            @Option(
                help: "The cluster's configuration; default: the one that Pacemaker keeps on this node.",
                completion: .file())
            var cib: String?

            func validate() throws {
                do { try BMCChoice.check(set) } catch { throw ValidationError("\(error)") }
            }

            /// Carries out `body`; exit code 1 with a sentence if it throws.
            func run(_ body: (BMCOperations, BMCChoice) async throws -> Void) async throws {
                BMCOperations.harden()
                let result = ResultOutput()
                var choice = BMCChoice(node: node)
                choice.device = device
                choice.settings = set
                choice.configuration = cib
                var code: Int32 = 0
                do {
                    try await body(BMCOperations { result.line($0) }, choice)
                } catch {
                    StandardStream.error.line("forewarn: \(error)")
                    code = 1
                }
                code = result.end(code, program: "forewarn")
                guard code == 0 else { throw ExitCode(code) }
            }
        }

        struct Look: AsyncParsableCommand {
            static let configuration = CommandConfiguration(
                commandName: "status", abstract: "Who the BMC is, and whether the power is on.")
            @OptionGroup var choice: Choice

            func run() async throws { try await choice.run { try $0.status($1) } }
        }

        struct Enrol: AsyncParsableCommand {
            static let configuration = CommandConfiguration(
                abstract: "Compares the BMC with the machine, and pins it in its fence device.")
            @OptionGroup var choice: Choice
            @Flag(help: "The board was replaced: enrol this one instead.") var replace = false
            @Flag(help: "It is the right BMC although the machine's UUID does not prove it.") var unproven = false
            @Flag(help: "Change nothing, and print the command that would pin it.") var dryRun = false

            func run() async throws {
                try await choice.run {
                    try await $0.enrol($1, replaces: replace, isUnproven: unproven, isDryRun: dryRun)
                }
            }
        }

        struct Doctor: AsyncParsableCommand {
            static let configuration = CommandConfiguration(
                abstract: "Finds the cipher suite and the workaround flags that the BMC needs.")
            @OptionGroup var choice: Choice
            @Flag(help: "Go on after two refusals of the password, which can lock the account.") var riskLockout = false

            func run() async throws { try await choice.run { try $0.doctor($1, risksLockout: riskLockout) } }
        }
    }
}
