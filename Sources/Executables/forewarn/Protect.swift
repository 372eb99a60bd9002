internal import ArgumentParser
internal import Operations

struct Protect: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "protect",
        abstract: "Puts a workload under the cluster.",
        discussion: """
            EXAMPLES:
              forewarn protect vm web
              forewarn protect database pg
            """, subcommands: [VM.self, Database.self])

    struct VM: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "vm", abstract: "Puts a libvirt guest under the cluster.",
            discussion: """
                Run it on the node that has the guest, then on each other node. It shows a plan and proves it by \
                simulation. A guest on shared or replicated storage keeps running. With --drbd, the disks of a guest \
                that is shut off are copied to a new DRBD resource.

                After changing a protected guest, run it again on the guest's node. It shows the difference and \
                updates every node.

                EXAMPLES:
                  forewarn protect vm web
                  forewarn protect vm web --drbd /dev/vg0/web --apply
                  forewarn protect vm web --undo
                """)

        @Argument(help: "The libvirt domain.") var name: String
        @Option(
            help: ArgumentHelp("An empty device of this node; one for each disk.", valueName: "device"),
            completion: .file())
        var drbd: [String] = []
        @Option(
            help: ArgumentHelp("A node's replication address. (default: its last Corosync ring)", valueName: "node=ip"))
        var drbdAddress: [String] = []
        @Option(
            help: ArgumentHelp(
                "Add a replicated disk on this empty device; on each node, the guest's last.", valueName: "device"),
            completion: .file())
        var addDisk: String?
        @Option(help: ArgumentHelp("Grow a replicated disk, as in vda=200G.", valueName: "disk=size")) var resize:
            String?
        @Option(help: "A node that may run the guest; repeatable. (default: all)") var node: [String] = []
        @Option(help: "How libvirt reaches the other nodes: ssh, tls or tcp. (default: ssh)") var transport: String?
        @Flag(help: "Apply the plan without asking.") var apply: Bool = false
        @Flag(help: "Return the guest to libvirt without stopping it.") var undo: Bool = false

        func validate() throws {
            if undo, addDisk != nil || resize != nil {
                throw ValidationError("--undo releases the whole guest. Give it alone.")
            }
        }

        func run() async throws {
            var request: GuestRequest = GuestRequest(name: name)
            (request.devices, request.addresses, request.nodes, request.transport) = (
                drbd, drbdAddress, node, transport
            )
            (request.addedDisk, request.resize) = (addDisk, resize)
            throw ExitCode(await request.run(on: LocalNode(), undoes: undo, applies: apply))
        }
    }
}
