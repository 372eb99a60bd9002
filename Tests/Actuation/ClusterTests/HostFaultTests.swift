import HealthModel
import HealthTestKit
import Testing

@testable import Cluster

struct HostFaultTests {
    func checks(_ value: String, online: [String]) throws -> [Check] {
        let text = """
            <cib><configuration><crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources/>
            <constraints/></configuration><status><node_state id="1" uname="a"><transient_attributes id="1">
            <instance_attributes id="s"><nvpair id="f" name="forewarn-host-faults" value="\(value)"/></instance_attributes>
            </transient_attributes></node_state></status></cib>
            """
        return HostFault.published(in: try CIBReading(XMLTree(parsing: Array(text.utf8))), online: online)
    }

    @Test func publishedFaultsAreObstacles() throws {
        let faults = [("migration-login", "b"), ("drbd-fencing", "r0"), ("agent", "x")].compactMap {
            HostFault(check: $0, subject: $1)
        }
        let found = try checks(HostFault.text(of: faults), online: ["a", "b"])
        #expect(found.map(\.subject) == ["a/r0", "a/b"])
        #expect(found.map(\.affects) == [.crashRecovery, .evacuation])
        #expect(found.allSatisfy { $0.isObstacle })
    }

    @Test func aLoginToAnOfflineNodeAndTheWordsOfANewerReleaseAreIgnored() throws {
        #expect(try checks("migration-login:b newer:thing :", online: ["a"]).isEmpty)
    }
}
