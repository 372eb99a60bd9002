import Cluster
import Testing

/// The fencer's rules for choosing devices (fenced_commands.c of Pacemaker 2.1.5).
@Suite struct FencingConfigurationTests {
    private func ways(
        _ devices: [(String, String, [String: String])], levels: String = "", constraints: String = "",
        options: [String: String] = [:], hasQuorumDevice: Bool = false
    ) throws -> [String] {
        let resources = devices.map { id, type, options in
            "<primitive id='\(id)' class='stonith' type='\(type)'>"
                + FileCluster.set("\(id)-i", options, kind: "instance_attributes") + "</primitive>"
        }
        let text = """
            <cib><configuration><crm_config>\(FileCluster.set("o", options, kind: "cluster_property_set"))</crm_config>
            <nodes><node id="1" uname="a">\(FileCluster.set("n", ["rack": "1"], kind: "instance_attributes"))</node>
            <node id="2" uname="b"/></nodes><resources>\(resources.joined())</resources>
            <constraints>\(constraints)</constraints><fencing-topology>\(levels)</fencing-topology></configuration></cib>
            """
        let fencing = FencingConfiguration(
            try CIBReading(XMLTree(parsing: Array(text.utf8))), hasQuorumDevice: hasQuorumDevice)
        return fencing.nodes.map { node in
            fencing.usableLevels(for: node).map { $0.map(\.id).joined(separator: "+") }.joined(separator: " ")
        }
    }

    private let outlets = ["p", "q"].map { ($0, "fence_apc", [String: String]()) }

    @Test func aLevelMayNameAnAttribute() throws {
        let level = "<fencing-level id='l' target-attribute='rack' target-value='1' index='1' devices='p,q'/>"
        #expect(try ways(outlets, levels: level) == ["p+q", "p q"])
    }

    @Test func levelsByNameHideThoseByPattern() throws {
        let levels =
            "<fencing-level id='l' target-pattern='.' index='2' devices='q'/>"
            + "<fencing-level id='m' target='A' index='1' devices='p'/>"
        #expect(try ways(outlets, levels: levels) == ["p", "q"])
    }

    @Test func ourAgentListsItsPlug() throws {
        #expect(try ways([("f", "fence_forewarn", ["ip": "bmc", "port": "b"])]) == ["", "f"])
        // Any other agent may list both nodes, and would switch the same plug for each.
        #expect(try ways([("f", "fence_apc", ["plug": "b"])]) == ["", ""])
    }

    @Test(arguments: ["true", "yes", "1"]) func theWatchdogNeedsATimeoutAndAThirdVote(word: String) throws {
        let options = ["have-watchdog": word, "stonith-watchdog-timeout": "10"]
        #expect(try ways([], options: options, hasQuorumDevice: true) == ["watchdog", "watchdog"])
        #expect(try ways([], options: options) == ["", ""])
        #expect(try ways([], options: ["have-watchdog": word], hasQuorumDevice: true) == ["", ""])
        let limit = ("watchdog", "fence_watchdog", ["pcmk_host_list": "b"])
        #expect(try ways([limit], options: options, hasQuorumDevice: true) == ["", "watchdog"])
    }

    @Test func aNodeCannotUseADeviceWithANegativeScoreThere() throws {
        let avoid = "<rsc_location id='l' rsc='p' node='a' score='-5'/>"
        #expect(try ways(outlets, constraints: avoid) == ["p q", "q"])
        let allow = "<rsc_location id='l' rsc='p' node='a' score='0'/>"
        #expect(try ways(outlets, constraints: allow, options: ["symmetric-cluster": "false"]) == ["", "p"])
    }
}
