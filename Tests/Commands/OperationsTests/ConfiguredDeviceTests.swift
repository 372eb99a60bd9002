import Cluster
import Testing

@testable import Operations

/// Fence devices out of the CIB as Pacemaker writes it.
@Suite struct ConfiguredDeviceTests {
    private let document = """
        <?xml version="1.0"?>
        <cib crm_feature_set="3.16.2" validate-with="pacemaker-3.9" epoch="12" num_updates="0" admin_epoch="0">
          <configuration>
            <!-- <primitive class="stonith" id="no" type="fence_forewarn"/> -->
            <resources>
              <primitive class="ocf" id="ip" provider="heartbeat" type="IPaddr2"/>
              <group id="g"><primitive class="stonith" id="fence-a" type="fence_forewarn">
                <instance_attributes id="a1">
                  <rule id="r" score="INFINITY"><expression id="e" attribute="x" operation="defined"/></rule>
                  <nvpair id="a11" name="ip" value="192.0.2.99"/>
                </instance_attributes>
                <instance_attributes id="a2">
                  <nvpair id="a21" name="ip" value="192.0.2.11"/>
                  <nvpair id="a22" name="username" value="f&quot;&lt;&#xE9;&amp;"/>
                  <nvpair id="a23" name="pcmk_host_list" value="node-a, node-c"/>
                </instance_attributes>
                <instance_attributes id="a3"><nvpair id="a31" name="ip" value="192.0.2.98"/></instance_attributes>
                <operations><op id="o" name="monitor" interval="60s">
                  <instance_attributes id="oi"><nvpair id="oi1" name="password" value="x"/></instance_attributes>
                </op></operations>
              </primitive></group>
              <primitive class="stonith" id="fence-b" type="fence_forewarn"><instance_attributes id="b1">
                <nvpair id="b11" name="pcmk_host_map" value="node-b:1;node-d:2"/></instance_attributes></primitive>
              <primitive class="stonith" id="other" type="fence_ipmilan"/>
            </resources>
          </configuration>
        </cib>
        """

    @Test func devicesHaveTheOptionsThatHoldAlways() throws {
        let devices = try ConfiguredDevice.devices(in: Array(document.utf8))
        #expect(devices.map(\.id) == ["fence-a", "fence-b", "other"])
        #expect(devices[0].options["ip"] == Array("192.0.2.11".utf8))
        #expect(devices[0].options["username"] == Array("f\"<é&".utf8))
        #expect(devices[0].options["password"] == nil)
        #expect(devices[0].targets == ["node-a", "node-c"])
        #expect(devices[1].targets == ["node-b", "node-d"])
    }

    private func device(_ options: KeyValuePairs<String, String>) throws -> ConfiguredDevice {
        let pairs = options.map { "<nvpair name=\"\($0.key)\" value=\"\($0.value)\"/>" }.joined()
        let text =
            "<primitive id=\"f\" class=\"stonith\" type=\"fence_forewarn\"><instance_attributes>\(pairs)"
            + "</instance_attributes></primitive>"
        return try #require(try ConfiguredDevice.devices(in: Array(text.utf8)).first)
    }

    @Test func olderNamesAreThePresentOnes() throws {
        let old = try device(["ipaddr": "192.0.2.1", "login": "x", "port": "node-a"])
        #expect(old.options["ip"] == Array("192.0.2.1".utf8))
        #expect(old.options["ipaddr"] == nil)
        #expect(old.targets == ["node-a"])
        let both = try device(["ipaddr": "192.0.2.1", "ip": "192.0.2.2"])
        #expect(both.options["ip"] == Array("192.0.2.2".utf8))
    }

    @Test func oneDeviceMayHaveTheAddressOfEachNode() throws {
        let shared = try device(["port_as_ip": "1", "pcmk_host_map": "node-a:192.0.2.1;node-b=192.0.2.2"])
        #expect(shared.address(for: "node-a") == BMCAddress(host: "192.0.2.1", port: nil))
        #expect(shared.address(for: "node-b") == BMCAddress(host: "192.0.2.2", port: 623))
        let plain = try device(["ip": "BMC-a.example", "ipport": "624", "pcmk_host_map": "node-a:1"])
        #expect(plain.address(for: "node-a") == BMCAddress(host: "bmc-a.example", port: 624))
    }

    /// Half a configuration could lack the identity that was enrolled.
    @Test func aCutDocumentIsNone() {
        for length in stride(from: 30, to: document.utf8.count - 1, by: 7) {
            #expect(throws: XMLTreeError.self) {
                try ConfiguredDevice.devices(in: Array(document.utf8.prefix(length)))
            }
        }
    }

    @Test(arguments: ["<a b=c/>", "<a b=\"&no;\"/>", "<a b=\"1\" b=\"2\"/>", "<a></b>", "<>", "</a>", "<a b=\"&lt\"/>"])
    func whatIsNoXMLIsRefused(text: String) {
        #expect(throws: XMLTreeError.self) { try ConfiguredDevice.devices(in: Array(text.utf8)) }
    }
}
