import FoundationEssentials
import Glibc
import Testing

@testable import Cluster

/// Each setting is read as Pacemaker reads it. Only some of them may be written in ISO 8601.
@Suite struct ClusterTimeTests {
    private static let library: String = "libcrmcommon.so.34"

    private func cib(_ time: String) throws -> CIBReading {
        let text: String = """
            <cib><configuration><crm_config><cluster_property_set id="o">
            <nvpair name="stonith-timeout" value="\(time)"/><nvpair name="priority-fencing-delay" value="\(time)"/>
            </cluster_property_set></crm_config><nodes><node uname="a"/><node uname="b"/></nodes><resources>
            <primitive id="fence" class="stonith" type="fence_ipmilan"><instance_attributes>
            <nvpair name="pcmk_delay_base" value="\(time.filter { $0 != " " })"/></instance_attributes>
            <operations><op name="stop" timeout="\(time)"/></operations></primitive>
            <primitive id="other" class="stonith" type="fence_ipmilan"><instance_attributes>
            <nvpair name="pcmk_delay_max" value="\(time)"/></instance_attributes></primitive>
            </resources><constraints/></configuration></cib>
            """
        return try CIBReading(try XMLTree(parsing: Array(text.utf8)))
    }

    private func intervals(_ time: String) throws -> Set<Duration> {
        let fencing: FencingConfiguration = FencingConfiguration(try cib(time))
        return [
            fencing.timeout, fencing.priorityDelay, fencing.devices[0].baseDelay(for: "a"),
            fencing.devices[1].randomDelay,
        ]
    }

    private func stopTimeout(_ time: String) throws -> Duration {
        let cib: CIBReading = try cib(time)
        return OperationSettings("stop", of: cib.primitives[0], in: cib).timeout
    }

    @Test func fencingTimesMayBeInISO8601() throws {
        #expect(try intervals("PT10S") == [.seconds(10)])
        #expect(try intervals("PT1H30M") == [.seconds(5400)])
    }

    @Test func anOperationsTimeoutInISO8601IsTheDefault() throws {
        #expect(try stopTimeout("PT10M") == .seconds(20))
    }

    @Test(.enabled(if: dlopen(library, RTLD_LAZY) != nil, "needs Pacemaker 2"))
    func everySpellingAgreesWithPacemakersLibrary() throws {
        let handle: UnsafeMutableRawPointer = try #require(dlopen(Self.library, RTLD_LAZY))
        let plain = unsafeBitCast(
            try #require(dlsym(handle, "crm_get_msec")), to: (@convention(c) (UnsafePointer<CChar>) -> Int64).self)
        let interval = unsafeBitCast(
            try #require(dlsym(handle, "crm_parse_interval_spec")),
            to: (@convention(c) (UnsafePointer<CChar>) -> UInt32).self)
        let units: [String] = [
            "", "s", "S", "sec", "seconds", "ms", "msec", "m", "MIN", "minutes", "h", "hr", "d", "m30s",
        ]
        let numbers: [String] = ["1", "90", " 7", "12 ", "1.5", "-1", ""]
        let periods: [String] = ["PT10S", "PT90M", "PT2H", "PT1H2M3S", "PT1S1M", "PT", "PT10", "PT1.5S", "pt10s"]
        for time in numbers.flatMap({ number in units.map { number + $0 } }) + periods + ["2000us"] {
            let (milliseconds, period): (Int64, UInt32) = (plain(time), interval(time))
            #expect(try stopTimeout(time) == .milliseconds(milliseconds > 0 ? milliseconds : 20_000), "\(time)")
            let expected: Set<Duration> = period > 0 ? [.milliseconds(period)] : [.zero, .seconds(60)]
            #expect(try intervals(time) == expected, "\(time)")
        }
    }
}
