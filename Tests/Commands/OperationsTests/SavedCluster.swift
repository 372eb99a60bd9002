import Cluster
import HealthModel
import HealthTestKit
import Testing

@testable import Operations

/// The CIB file of a cluster of any size. Nodes are given by a letter, which is also the last digit of their UUID.
struct SavedCluster {
    let file: SavedPair

    /// - Parameter more: the nodes beside a and b.
    init(adding more: String, ipmi: Bool = false) async throws {
        let devices = (ipmi ? "ab" + more : "").map {
            SavedPair.device("ipmi-\($0)", "fence_ipmilan", ["ip": Self.address($0), "pcmk_host_list": "node-\($0)"])
        }
        file = try await SavedPair(SavedPair.service + devices.joined())
        try await add(more)
    }

    private static func address(_ letter: Character) -> String { "192.0.2.\(letter.asciiValue ?? 0)" }

    func add(_ letters: String) async throws {
        let entries = letters.map { #"add nodes "<node id='\#($0.asciiValue ?? 0)' uname='node-\#($0)'/>"; "# }
        try await file.shell(entries.joined() + "settle" + letters.map { " -u node-\($0)" }.joined())
    }

    func remove(_ letter: Character) async throws {
        try await file.shell(
            "settle -d node-\(letter); cibadmin --delete-all --force --xpath \"//*[@uname='node-\(letter)']\"")
    }

    /// Runs setup on each node in turn.
    /// - Parameter wrong: the node at whose BMC address another server answers.
    @discardableResult
    func setUp(on letters: String, agentless: String = "", unproven: Bool = false, wrong: Character? = nil) async throws
        -> SetupPlan
    {
        var last: SetupPlan?
        for letter in letters {
            let cib = try file.read()
            var facts = SetupPlan.Facts(
                local: "node-\(letter)", peers: cib.memberNames.filter { $0.last != letter },
                report: NodeReport(uuid: "a1234567-89ab-cdef-a123-45677f00000\(letter)", devices: [:]), converts: true,
                isUnproven: unproven, agentless: Set(agentless.map { "node-\($0)" }))
            for peer in facts.peers {
                guard let task = FenceTask(for: peer, in: cib), let digit = peer.last else {
                    facts.verified.insert(peer)
                    continue
                }
                var settings = ["bmc_identity": "a123456789abcdefa12345677f0000\(digit == wrong ? 1 : 0)\(digit)/1/2/3"]
                if task.device == nil {
                    settings["ip"] = Self.address(digit)
                    settings["password_file"] = PeerBMCCheck.passwordFile(of: peer)
                }
                facts.report.devices?[peer] = NodeReport.Device(basis: task.basis, settings: settings)
            }
            let plan = try await PairSetup.provenPlan(for: cib, facts: facts, runner: file)
            if !plan.draft.steps.isEmpty {
                try await ClusterAccess(runner: file).change(from: cib, to: plan.draft.tree)
                try await file.shell("settle")
            }
            last = plan
        }
        return try #require(last)
    }

    func undo() async throws {
        let cleanup = try PlacementCleanup(undoing: file.read())
        #expect(cleanup.notes == [])
        try await cleanup.apply(to: ClusterAccess(runner: file))
    }

    /// Each fence_forewarn device with the nodes that may use it: "a:bc b:ac".
    func hosts() throws -> String {
        let fencing = FencingConfiguration(try file.read())
        return fencing.devices.filter { $0.type == "fence_forewarn" }.map { device in
            "\(device.id.suffix(1)):"
                + String(fencing.nodes.filter { fencing.permits(device.id, on: $0) }.compactMap(\.last))
        }.sorted().joined(separator: " ")
    }

    /// Without the warning that BMCs are the only way to fence.
    func doctor(agentless: Set<String> = [], excluded: Set<String> = []) async throws -> [Check] {
        try await ClusterExamination(
            survival: SurvivalCheck(file.read()), runner: file, isLive: true, agentless: agentless, excluded: excluded
        )
        .diagnoses().filter { $0.code != "second-level" }
    }
}
