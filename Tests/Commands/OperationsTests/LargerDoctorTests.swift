import Cluster
import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import Operations

@Suite struct LargerDoctorTests {
    private func configured(adding more: String) async throws -> SavedCluster {
        let cluster = try await SavedCluster(adding: more, ipmi: true)
        try await cluster.file.shell("crm_attribute -n stonith-enabled -v true")
        try await cluster.setUp(on: "a")
        return cluster
    }

    @Test func aLackOfRoomIsNamedOnceAndNotConfusedWithABan() async throws {
        let cluster = try await configured(adding: "c")
        #expect(try await cluster.doctor().first { $0.code == "capacity" }?.status == .skip)
        try await cluster.file.shell(
            """
            crm_attribute -n placement-strategy -v utilization; crm_resource -r svc -z -p cpu -v 4
            for n in a=4 b=2 c=2; do crm_attribute -N node-${n%=*} -z -n cpu -v ${n#*=}; done; settle
            """)
        let rows = try await cluster.doctor()
        #expect(rows.problems == ["fail capacity node-a"] && rows.contains { $0.text.contains("no room for svc") })
        try await cluster.file.shell("crm_attribute -N node-c -z -n cpu -v 4; settle")
        #expect(try await cluster.doctor().first { $0.code == "capacity" }?.status == .ok)
        #expect(try await cluster.doctor(excluded: ["node-b"]).problems == [])
        #expect(try await cluster.doctor(excluded: ["node-c"]).problems == ["fail evacuation node-a"])
        try await cluster.file.shell(
            #"for n in b c; do add constraints "<rsc_location id='$n' rsc='svc' node='node-$n' score='-INFINITY'/>"; done"#
        )
        #expect(try await cluster.doctor().problems == ["fail crash node-a", "fail evacuation node-a"])
    }

    @Test(arguments: ["c", "cde"]) func anOfflineNodeIsReportedOnce(more: String) async throws {
        let cluster = try await configured(adding: more)
        try await cluster.file.shell("settle -d node-c")
        let rows = try await cluster.doctor()
        #expect(rows.problems.map { $0.dropFirst(5) } == ["node node-c"])
        #expect(rows.contains { $0.code == "crash" && $0.isGood } == (more != "c"))
    }

    @Test func aPairIsToldOfTheDeviceOfARemovedNode() async throws {
        let device = SavedPair.device("old", "fence_forewarn", ["ip": "192.0.2.3", "pcmk_host_list": "node-c"])
        let plan = try await SavedPair(SavedPair.service + device).setUp(on: "a")
        #expect(plan.notes.contains { $0.hasPrefix("old is for node-c") })
    }

    @Test func aLostNodeIsReportedOnce() async throws {
        let cluster = try await configured(adding: "c")
        try await cluster.file.shell(
            #"crm_resource -r svc -M -N node-b; settle; crm_resource -r svc -U; cibadmin -M -X '<node_state id="2" in_ccm="false"/>'"#
        )
        #expect(try await cluster.doctor().problems == ["fail node node-b"])
    }

    @Test func nodesWithoutADeviceShareOneRow() async throws {
        let rows = try await SavedCluster(adding: "c").doctor().filter { $0.code == "fence-device" }
        #expect(rows.count == 1 && rows.allSatisfy { $0.text.hasSuffix("applies to node-b, node-c.") })
    }

    @Test func sixteenNodesGetNoAdviceForPairs() async throws {
        let report = try await configured(adding: "cdefghijklmnop").file.doctor()
        #expect(report.results.problems == ["warn second-level "])
        #expect(report.results.count { $0.code == "crash" } == 16)
        #expect(try !["both nodes", "the other node", "pair", "delay"].contains(where: report.json().contains))
    }

    @Test(arguments: [
        (3, "", 0), (3, "two_node: 1", 1), (4, "", 1), (4, "auto_tie_breaker: 1", 0), (4, "device {\n}", 0),
    ])
    func quorumMustDecideEverySplit(nodes: Int, setting: String, warnings: Int) {
        let list = String(repeating: "node {\nring0_addr: a\nring1_addr: b\n}\n", count: nodes)
        let file = CorosyncSection("nodelist {\n\(list)}\nquorum {\n\(setting)\n}\n")
        #expect(HostCheck.corosync(file).problems == Array(repeating: "warn quorum ", count: warnings))
    }

    @Test func ignoredQuorumAndAHalfRemovedNodeAreFound() async throws {
        let file = try await SavedCluster(adding: "c").file
        try await file.shell("crm_attribute -n no-quorum-policy -v ignore")
        #expect(try await file.doctor().results.problems.contains("warn quorum "))
        let corosync = CorosyncSection("nodelist {\nnode {\nname: node-a\n}\nnode {\nname: node-b\n}\n}\n")
        #expect(
            try QuorumCheck.ghosts(in: file.read(), corosync: corosync).map(\.commands) == [
                ["crm_node --force --remove node-c"]
            ])
    }
}
