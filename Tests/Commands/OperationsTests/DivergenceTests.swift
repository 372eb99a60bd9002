import HealthModel
import Testing

@testable import Operations

@Suite struct DivergenceTests {
    private static let flush = "Gtid\tGTID 0-1-21\nQuery\tuse `lab`; FLUSH TABLES\n"

    @Test(arguments: [
        ("Gtid_list\t[0-1-20]\n" + flush, Divergence.Reading.harmless),
        ("Gtid_list\t[]\nGtid\tBEGIN GTID 0-1-20\nQuery\tINSERT INTO t VALUES (1)\n" + flush, .harmless),
        ("Gtid_list\t[0-2-7,0-1-21]\nGtid\tGTID 0-1-22\nQuery\tANALYZE TABLE t\n", .beganEarlier),
        (
            "Gtid_list\t[]\n" + flush + "Gtid\tBEGIN GTID 0-1-22 cid=5\nQuery\tINSERT INTO t VALUES ('flush ')",
            .changesData
        ),
        ("Gtid_list\t[]\nGtid\tBEGIN GTID 0-1-21\nAnnotate_rows\tflush tables", .changesData),
        ("Gtid_list\t[]\nGtid\tBEGIN GTID 0-1-21", .changesData),
        ("Gtid\tBEGIN GTID 0-1-20\nQuery\tDELETE FROM t\n" + flush, .harmless),
        (flush, .changesData),
    ])
    func onlyMaintenanceStatementsAreHarmless(events: String, expected: Divergence.Reading) {
        let log = DiscardedLog(index: "", server: 1, own: GTID.list("0-1-22"), primary: GTID.list("0-1-20,0-2-90"))
        #expect(Divergence.read(events.split(separator: "\n"), for: log.ranges) == expected)
    }

    @Test(arguments: [("7 a a=2", false), ("8 a a=2", false), ("6 a a=2", true), ("9 a a=1", true), ("", true)])
    func aPrimaryThatHasCountedLessThanItsReplicaSawIsABackup(own: String, isBackup: Bool) throws {
        let seen = try #require(CopyHeartbeat.Beat(text: "7 a a=2\n"))
        #expect(seen.outranks(CopyHeartbeat.Beat(text: own)) == isBackup)
    }
}
