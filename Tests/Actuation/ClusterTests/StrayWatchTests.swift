import HealthModel
import Testing

@testable import Cluster

@Suite struct StrayWatchTests {
    private static let stopped = #"operation="stop" rc-code="0" op-status="0""#
    private static let started = #"operation="start" rc-code="0" op-status="0""#

    private func cib(here: String, there: String) throws -> CIBReading {
        func state(_ node: String, _ record: String) -> String {
            let resources = ["vm1", "vip"].map {
                #"<lrm_resource id="\#($0)"><lrm_rsc_op call-id="1" interval="0" \#(record)/></lrm_resource>"#
            }
            return
                #"<node_state uname="\#(node)" crmd="online"><lrm><lrm_resources>\#(resources.joined())</lrm_resources></lrm></node_state>"#
        }
        let text = """
            <cib><configuration><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>
            <primitive id="vm1" class="ocf" provider="heartbeat" type="VirtualDomain"/>
            <group id="g"><primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
            <instance_attributes id="i"><nvpair id="n" name="ip" value="192.0.2.5"/></instance_attributes></primitive></group>
            </resources></configuration><status>\(state("a", here))\(state("b", there))</status></cib>
            """
        return try CIBReading(XMLTree(parsing: Array(text.utf8)))
    }

    private func strays(here: String, there: String = started, isIdle: Bool = true, seconds: [Int] = [0, 3]) throws
        -> [String: String]?
    {
        var watch = StrayWatch()
        for second in seconds {
            watch.look(
                at: try cib(here: here, there: there), from: "a", isIdle: isIdle, guests: ["vm1", "other"],
                addresses: { ["192.0.2.1", "192.0.2.5"] },
                at: MonotonicInstant(nanoseconds: 0).advanced(by: .seconds(second)))
        }
        return watch.text.isEmpty ? nil : StrayWatch.reported(in: [StrayWatch.attribute: watch.text])
    }

    @Test func whatPacemakerHasStoppedHereIsReportedOnceItLasts() throws {
        #expect(try strays(here: Self.stopped) == ["vm1": "vm1", "vip": "192.0.2.5"])
        #expect(try strays(here: Self.stopped, seconds: [0, 2]) == nil)
        #expect(try strays(here: Self.stopped, isIdle: false) == nil)
        #expect(try strays(here: Self.started, there: Self.stopped) == nil)
    }

    @Test(arguments: [#"rc-code="193" op-status="-1""#, #"rc-code="1" op-status="0""#])
    func theTargetOfAMigrationHasNoStray(result: String) throws {
        #expect(
            try strays(here: Self.stopped, there: #"operation="migrate_to" migrate_target="a" "# + result)?["vm1"]
                == nil)
    }
}
