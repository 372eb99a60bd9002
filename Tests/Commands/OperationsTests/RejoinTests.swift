import Cluster
import HealthTestKit
import Testing

@testable import Operations

@Suite struct RejoinTests {
    private func method(
        _ state: String = "shut down", checkpoint: String = "1/3000028", timeline: Int = 2, hints: String = "on",
        id: String = "7", oldest: String? = nil
    ) throws -> RejoinMethod {
        let local = ControlData(
            """
            Database system identifier:           \(id)
            Database cluster state:               \(state)
            Latest checkpoint location:           \(checkpoint)
            Latest checkpoint's REDO location:    \(checkpoint)
            Latest checkpoint's TimeLineID:       \(timeline)
            wal_log_hints setting:                \(hints)
            Bytes per WAL segment:                16777216
            Data page checksum version:           0
            """)
        let history = "1\t0/F0000A0\tno recovery target specified\n\n2\t1/30000A0\tno recovery target specified\n"
        return try RejoinMethod(
            local: local,
            primary: PrimaryHistory(systemID: "7", timeline: 3, history: history, oldestSegment: oldest))
    }

    @Test(arguments: [
        ("shut down", 1, "0/0", true), ("in production", 1, "0/0", false),
        ("shut down in recovery", 2, "0/5000000", true), ("shut down in recovery", 1, "0/2500000", false),
    ])
    func onlyACopyWithoutDataOfItsOwnIsReplacedUnasked(
        state: String, timeline: Int, replayed: String, isRedundant: Bool
    )
        throws
    {
        let text = """
            Database system identifier: 7
            Database cluster state: \(state)
            Latest checkpoint location: 0/2000060
            Latest checkpoint's REDO location: 0/2000028
            Latest checkpoint's TimeLineID: \(timeline)
            Minimum recovery ending location: \(replayed)
            Bytes per WAL segment: 16777216
            """
        let copy = try #require(ControlData(text))
        #expect(
            PrimaryHistory(systemID: "7", timeline: 2, history: "1\t0/3000000\t-").hasEverything(of: copy)
                == isRedundant)
        #expect(!PrimaryHistory(systemID: "8", timeline: 2, history: "1\t0/3000000\t-").hasEverything(of: copy))
    }

    @Test(arguments: [("0/0", false), ("0/4000100", true), ("0/5000100", false)])
    func aStandbyCanFallBehindThePrimarysLog(replayed: String, isBehind: Bool) throws {
        let text = """
            Database system identifier: 7
            Latest checkpoint location: 0/2000060
            Latest checkpoint's REDO location: 0/2000028
            Latest checkpoint's TimeLineID: 1
            Minimum recovery ending location: \(replayed)
            Bytes per WAL segment: 16777216
            """
        let standby = try #require(ControlData(text))
        #expect(
            PrimaryHistory(systemID: "7", timeline: 1, oldestSegment: "0000000000000005").hasOutrun(standby) == isBehind
        )
    }

    @Test(arguments: [
        ("shut down", "0/0", false), ("in production", "0/0", true), ("shut down in recovery", "0/3000000", false),
        ("shut down in recovery", "0/3000100", true),
    ])
    func aCopyThatWentPastThePromotionHasDiverged(state: String, replayed: String, hasDiverged: Bool) throws {
        let text = """
            Database system identifier: 7
            Database cluster state: \(state)
            Latest checkpoint location: 0/2000060
            Latest checkpoint's REDO location: 0/2000028
            Latest checkpoint's TimeLineID: 1
            Minimum recovery ending location: \(replayed)
            Bytes per WAL segment: 16777216
            """
        let primary = PrimaryHistory(systemID: "7", timeline: 2, history: "1\t0/30000A0\tpromoted")
        #expect(primary.hasDiverged(try #require(ControlData(text))) == hasDiverged)
    }

    @Test func aStandbyThatFollowedThePromotionHasNotDiverged() throws {
        let text = """
            Database system identifier: 7
            Database cluster state: in archive recovery
            Latest checkpoint location: 0/2000060
            Latest checkpoint's REDO location: 0/2000028
            Latest checkpoint's TimeLineID: 1
            Minimum recovery ending location: 0/3000100
            Min recovery ending loc's timeline: 2
            Bytes per WAL segment: 16777216
            """
        let standby = try #require(ControlData(text))
        #expect(!PrimaryHistory(systemID: "7", timeline: 2, history: "1\t0/30000A0\tpromoted").hasDiverged(standby))
        #expect(!standby.isCrashedPrimary)
    }

    @Test func aConnectionStringKeepsItsPasswordOutOfArguments() {
        let connection = ConnectionString(#"host = db password='a b\'c' passfile='/x y/it\'s' dbname=old"#)
        #expect(connection["password"] == "a b'c")
        #expect(
            connection.argument(["dbname": "replication"]) == #"host='db' passfile='/x y/it\'s' dbname='replication'"#)
    }

    @Test func onlyAShutdownThatThePrimaryReceivedRejoinsDirectly() throws {
        #expect(try method(oldest: "0000000100000003") == .direct)
        #expect(try method(checkpoint: "1/30000A0") == .rewind)
        #expect(try method("in production") == .rewind)
        #expect(try method("shut down in recovery") == .rewind)
        #expect(try method(timeline: 1) == .rewind)
    }

    @Test func otherwiseItNeedsABaseBackup() throws {
        for other in try [
            method("in production", hints: "off"), method(timeline: 3), method(oldest: "0000000100000004"),
            method(id: "8"),
        ] {
            #expect(other != .direct && other != .rewind)
        }
    }

    @Test func aBaseBackupIsNoCrashedPrimary() throws {
        let text = """
            Database system identifier: 7
            Database cluster state: in production
            Latest checkpoint location: 0/4000060
            Latest checkpoint's REDO location: 0/4000028
            Latest checkpoint's TimeLineID: 2
            wal_log_hints setting: on
            Bytes per WAL segment: 16777216
            """
        let backup = try #require(ControlData(text, isBackup: true))
        #expect(ControlData(text)?.isCrashedPrimary == true && !backup.isCrashedPrimary)
        for (fork, isUsable) in [("0/5000000", true), ("0/3000000", false)] {
            let primary = PrimaryHistory(systemID: "7", timeline: 3, history: "2\t\(fork)\t-")
            let method = try RejoinMethod(local: backup, primary: primary)
            #expect((method == .direct) == isUsable && method != .rewind)
        }
    }

    @Test func dataThatMayBeTheBetterCopyIsRefused() {
        #expect(throws: OperationsError.self) { try method(timeline: 4) }
    }

    @Test func unitsReturnToTheirStateAfterARepeatedLeave() async throws {
        let files = try FixtureTree()
        var enabled: Set<String> = ["corosync", "corosync-qdevice"]
        var active: Set<String> = ["corosync", "corosync-qdevice", "pacemaker"]
        let before = [enabled, active]
        var services = ClusterServices(record: "\(files.root)/left")
        services.run.result = { command, _ in
            switch command[1] {
            case "enable": enabled.insert(command[2])
            case "disable": enabled.remove(command[2])
            case "start": active.insert(command[2])
            case "stop": active.remove(command[2])
            default:
                return CommandResult(
                    .exited(code: (command[1] == "is-active" ? active : enabled).contains(command[2]) ? 0 : 1))
            }
            return CommandResult(.exited(code: 0))
        }
        for _ in 0..<2 { try await services.leave() }
        #expect(enabled.isEmpty && active.isEmpty && services.hasLeft)
        try await services.start()
        try services.forget()
        #expect([enabled, active] == before && !services.hasLeft)
        withExtendedLifetime(files) {}
    }
}
