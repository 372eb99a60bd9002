import Glibc
import Testing

@testable import Cluster
@testable import Operations

/// With Pacemaker's own crm_resource, on a CIB in a file.
@Suite struct EnrolmentTests {
    private let pin = "a123456789abcdefa12345677f000001/4753/3842/35"
    private let cib = """
        <cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/>
        <resources><primitive id="fence-a" class="stonith" type="fence_forewarn"><instance_attributes id="a">
        <nvpair id="a-pin" name="bmc_identity" value="none/1/2/3"/></instance_attributes></primitive></resources>
        <constraints/></configuration><status/></cib>
        """

    @Test func theLongestPowerOffTimeIsKept() async throws {
        let pair = try SavedPair(document: Array(cib.utf8))
        let cluster = ClusterAccess(runner: pair)
        for (measured, kept) in [(120, 120), (5000, 5000), (90, 5000)] {
            let time = PowerOffTime(device: "fence-a", milliseconds: measured)
            #expect(try await time.record(in: cluster) == kept)
        }
        try await Enrolment(device: "fence-a", options: [:], replacesBMC: true).record(in: cluster)
        #expect(try await PowerOffTime(device: "fence-a", milliseconds: 90).record(in: cluster) == 90)
    }

    @Test func aPathFromABMCStaysOneShellWord() {
        #expect(Enrolment(device: "d", options: ["systems_uri": "/a;b'c"]).assignments == #"'systems_uri=/a;b'\''c'"#)
    }

    @Test(arguments: ["fence-a", "fence-z"])
    func thePinIsRecordedOrTheCommandIsTold(device: String) async throws {
        let pair = try SavedPair(document: Array(cib.utf8))
        let cluster = ClusterAccess(runner: pair)
        let path = pair.path
        var failure: String?
        do {
            try await Enrolment(device: device, options: ["bmc_identity": pin]).record(in: cluster)
        } catch {
            failure = "\(error)"
        }
        let file = try #require(fopen(path, "re"))
        defer { fclose(file) }
        var bytes = [UInt8](repeating: 0, count: 4096)
        let count = fread(&bytes, 1, 4096, file)
        let text = String(decoding: bytes[..<count], as: UTF8.self)
        if device == "fence-a" {
            #expect(failure == nil && text.contains(pin) && !text.contains("none/1/2/3"), "\(failure ?? text)")
        } else {
            #expect(failure?.hasSuffix("bmc_identity --parameter-value \(pin)") == true && !text.contains(pin))
        }
        withExtendedLifetime(pair) {}
    }
}
