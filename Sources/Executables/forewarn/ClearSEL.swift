internal import AgentAPI
internal import ArgumentParser
internal import Operations

extension Forewarn.BMC {
    struct ClearSEL: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "clear-sel", abstract: "Archives the BMC's event log (SEL) to a file, then clears it.",
            discussion: """
                Latched findings stay; forewarn clear resets them after a repair.

                EXAMPLES:
                  forewarn bmc clear-sel
                  forewarn bmc clear-sel node-b --archive sel.raw
                """)

        @Argument(help: "Reach this node's BMC over LAN, as its fence device does; default: the local BMC, in band.")
        var node: String?
        @Option(help: "The file to create; default: /var/log/forewarn-sel-NODE-TIME.raw.", completion: .file())
        var archive: String?
        @Option(help: "Seconds between archiving and clearing, in which the probe reads the newest entries.")
        var settle: Seconds = Seconds(15)
        @Option(help: "Without a node: the OpenIPMI device; default: /dev/ipmi0.", completion: .file())
        var ipmiDevice: String?
        @Option(help: "The fence device, if several are for the node.") var device: String?
        @Option(help: "An option of fence_forewarn, as name=value, instead of the configured one; may be repeated.")
        var set: [String] = []
        @Option(help: "The cluster's configuration; default: Pacemaker's on this node.", completion: .file())
        var cib: String?

        func validate() throws {
            guard (0...600).contains(settle.count) else { throw ValidationError("--settle takes 0 to 600 seconds.") }
            guard archive != "" else { throw ValidationError("--archive needs a file name.") }
            guard node != nil || (device == nil && cib == nil && set.isEmpty) else {
                throw ValidationError("--device, --set and --cib need a node.")
            }
            guard node == nil || ipmiDevice == nil else {
                throw ValidationError("Give a node or --ipmi-device, not both.")
            }
            do { try BMCChoice.check(set) } catch { throw ValidationError("\(error)") }
        }

        private var route: SELClearCommand.Route {
            guard let node else { return .inBand(device: ipmiDevice ?? "/dev/ipmi0") }
            var choice: BMCChoice = BMCChoice(node: node)
            (choice.device, choice.settings, choice.configuration) = (device, set, cib)
            return .lan(choice)
        }

        func run() throws {
            BMCOperations.harden()
            let output: ResultOutput = ResultOutput()
            var code: Int32 = 0
            do {
                try SELClearCommand(route, archive: archive, settleSeconds: settle.count).run { output.line($0) }
            } catch {
                StandardStream.error.line("forewarn: \(error)")
                code = 1
            }
            code = output.end(code, program: "forewarn")
            guard code == 0 else { throw ExitCode(code) }
        }
    }
}
