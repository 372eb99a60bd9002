import FoundationEssentials
import HealthModel
import Testing

@testable import Cluster

@Suite struct PathReadingTests {
    private func paths(_ text: String) throws -> WorkloadPaths? {
        let cib = try CIBReading(try XMLTree(parsing: Array(text.utf8)))
        let constraints = ConstraintReading.constraints(
            in: cib, at: try Date("2026-12-26T12:00:00Z", strategy: .iso8601))
        return PathReading.paths(in: cib, for: "a", under: constraints)
    }

    @Test(arguments: [("13:00:00", false), ("11:00:00", true)])
    func aBanWithALifetimeCountsUntilItsEnd(end: String, isTold: Bool) throws {
        let text = """
            <cib><configuration><nodes><node uname="a"/><node uname="b"/></nodes><resources>
            <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes>
            <nvpair name="ip" value="10.0.0.5"/></instance_attributes></primitive></resources>
            <constraints><rsc_location id="l" rsc="ip"><rule score="-INFINITY">
            <expression attribute="#uname" operation="eq" value="b"/><date_expression operation="lt" end="2026-12-26 \(end)Z"/>
            </rule></rsc_location></constraints></configuration></cib>
            """
        #expect(try (paths(text)?.addresses != nil) == isTold)
    }

    @Test(arguments: ["Started", "Stopped"]) func addressesAreToldUnlessStopped(role: String) throws {
        let text = """
            <cib><configuration><resources><group id="g">
            <meta_attributes><nvpair name="target-role" value="\(role)"/></meta_attributes>
            <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes>
            <nvpair name="ip" value="10.0.0.5"/><nvpair name="nic" value="eth0:1"/></instance_attributes></primitive>
            </group></resources></configuration></cib>
            """
        let paths = try paths(text)
        let address = ServiceAddress(name: "10.0.0.5", address: [10, 0, 0, 5], link: "eth0")
        #expect(paths == WorkloadPaths(addresses: role == "Started" ? [address] : nil))
    }

    @Test(arguments: [("ab", "a", false), ("ab", "b", false), ("abc", "a", false), ("abc", "c", true)])
    func anAddressIsToldWhereItCanRunAndLeave(nodes: String, banned: String, isTold: Bool) throws {
        let members = nodes.map { "<node uname='\($0)'/>" }.joined()
        let text = """
            <cib><configuration><nodes>\(members)</nodes><resources><group id="g">
            <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes>
            <nvpair name="ip" value="10.0.0.5"/></instance_attributes></primitive></group></resources>
            <constraints><rsc_location id="l" rsc="g" node="\(banned)" score="-INFINITY"/></constraints></configuration></cib>
            """
        let paths = try paths(text)
        #expect((paths?.addresses != nil) == isTold)
    }

    @Test func pathsAreToldAndSecretsAreNot() throws {
        let text = """
            <cib><configuration><resources>
            <template id="t" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes>
            <nvpair name="device" value="/dev/sdb1"/></instance_attributes></template>
            <primitive id="fs" template="t"><instance_attributes><rule/>
            <nvpair name="directory" value="/data"/></instance_attributes></primitive>
            <primitive id="db" class="ocf" provider="heartbeat" type="mysql"><instance_attributes>
            <nvpair name="datadir" value="/db"/><nvpair name="disk_passwd" value="/secret"/>
            <nvpair name="pin" value="/secret"/><nvpair name="binary" value="/bin/db -p secret"/>
            </instance_attributes></primitive>
            <primitive id="web" class="systemd" type="nginx"/>
            <primitive id="fence" class="stonith" type="fence_forewarn"/>
            </resources></configuration></cib>
            """
        let paths = try paths(text)
        #expect(paths == WorkloadPaths(named: ["/data", "/db", "/dev/sdb1"], untold: ["db", "web"]))
    }
}
