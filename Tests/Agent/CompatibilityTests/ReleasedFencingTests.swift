import Cluster
import FoundationEssentials
import HealthModel
import Testing

/// The waits that a release configured for a pair keep their meaning.
@Suite struct ReleasedFencingTests {
    @Test(arguments: ReleasedFiles.since("0.4.0"), ["converted", "created"])
    func headStart(release: String, devices: String) throws {
        let saved: Data = try ReleasedFiles(release).data("setup/\(devices)-after.xml")
        let fencing = try FencingConfiguration(CIBReading(XMLTree(parsing: Array(saved))))
        let race = try #require(SplitRace(fencing))
        let headStart = try #require(HeadStartRace(fencing, race))
        #expect(headStart.chooser == "node-b" && !race.isCertainlyUnsafe)
        let margin: Duration = .seconds(release == "0.4.0" ? 10 : 14)
        #expect(headStart.settings(chooser: "node-b", margin: margin).isEmpty)
    }

    @Test(arguments: ReleasedFiles.since("0.4.0")) func hint(release: String) throws {
        let line = try String(decoding: ReleasedFiles(release).data("fencing-hint"), as: UTF8.self)
        let hint = FencingHint(line: line, at: MonotonicInstant(nanoseconds: 0))
        #expect(hint == FencingHint(.active, peerAddresses: ["10.61.0.1", "10.62.0.1", "10.63.0.1"]))
    }
}
