internal import ArgumentParser
internal import Operations

extension Forewarn {
    struct BMC: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "bmc",
            abstract: "Inspects, enrols or resets a node's BMC, or clears its event log.",
            discussion: "Run as root on a node. Only enrol needs a running cluster.",
            subcommands: [Look.self, Enrol.self, Doctor.self, ClearSEL.self, Reset.self])

        struct Choice: ParsableArguments {
            @Argument(help: "The cluster node behind the BMC.") var node: String
            @Option(help: "The fence device, if the node has several.") var device: String?
            @Option(help: "Override a fence_forewarn option, as name=value. May be repeated.")
            var set: [String] = []
            @Option(
                help: "Read this CIB file instead of the node's own.",
                completion: .file())
            var cib: String?

            func validate() throws {
                do { try BMCChoice.check(set) } catch { throw ValidationError("\(error)") }
            }

            func run(_ body: (BMCOperations, BMCChoice) async throws -> Void) async throws {
                var choice = BMCChoice(node: node)
                (choice.device, choice.settings, choice.configuration) = (device, set, cib)
                try await BMC.report { try await body(BMCOperations(on: LocalNode(), tell: $0), choice) }
            }
        }

        struct Look: AsyncParsableCommand {
            static let configuration = CommandConfiguration(
                commandName: "status", abstract: "Shows the BMC's identity and power state.")
            @OptionGroup var choice: Choice

            func run() async throws { try await choice.run { try $0.status($1) } }
        }

        struct Enrol: AsyncParsableCommand {
            static let configuration = CommandConfiguration(
                commandName: "enrol",
                abstract: "Stores the BMC's identity and TLS key in its fence device.", aliases: ["enroll"])
            @OptionGroup var choice: Choice
            @Flag(help: "Accept a new board or TLS key.") var replace = false
            @Flag(help: "Enrol even if the machine's UUID does not confirm the BMC.") var unproven = false
            @Flag(help: "Print the commands and change nothing.") var dryRun = false

            func run() async throws {
                try await choice.run {
                    try await $0.enrol($1, replaces: replace, isUnproven: unproven, isDryRun: dryRun)
                }
            }
        }

        struct Doctor: AsyncParsableCommand {
            static let configuration = CommandConfiguration(
                commandName: "doctor",
                abstract: "Diagnoses the BMC login, and checks fencing delays and fallbacks.")
            @OptionGroup var choice: Choice
            @Flag(help: "Continue after two rejected logins. May lock the account.") var riskLockout = false

            func run() async throws { try await choice.run { try $0.doctor($1, risksLockout: riskLockout) } }
        }
    }
}
