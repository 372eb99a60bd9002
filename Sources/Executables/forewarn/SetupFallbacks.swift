internal import ArgumentParser
internal import Operations

extension Forewarn.Setup {
    struct Fallbacks: ParsableArguments {
        @Option(help: .init("A switched outlet; once for each power supply.", valueName: "node=address:plug"))
        var outlet: [String] = []
        @Option(help: .init("The outlets' fence agent (default: fence_apc_snmp).", valueName: "name")) var outletAgent:
            String?
        @Option(help: .init("An option of that agent for all outlets.", valueName: "name=value")) var outletOption:
            [String] = []
        @Option(
            help: .init("Add sbd with this shared disk, or \"watchdog\" for none.", valueName: "device"),
            completion: .file()) var sbd: String?
        @Option(help: .init("Add the vote of this corosync-qnetd server.", valueName: "host")) var quorumDevice: String?

        var isEmpty: Bool {
            outlet.isEmpty && outletOption.isEmpty && outletAgent == nil && sbd == nil && quorumDevice == nil
        }

        func add(to request: inout SetupRequest) throws {
            try request.add(
                outlets: outlet, agent: outletAgent, options: outletOption, sbd: sbd, quorumDevice: quorumDevice)
        }
    }
}
