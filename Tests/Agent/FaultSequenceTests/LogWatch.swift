import FoundationEssentials
import HealthModel
import HealthPolicy
import HealthTestKit

@testable import BMCProbe

/// The BMC probe's log reader and the daemon's assessor, in virtual time.
struct LogWatch {
    var board: LoggingBoard
    /// The node's own clock.
    var wall: Int64 = 1_800_000_000

    private let clock: ManualClock = ManualClock()
    private var assessor: Assessor = Assessor()
    private var builder: ReportBuilder = ReportBuilder()
    private var (tracker, outbox, origin) = (SELTracker(), SELOutbox(), SELOrigin())
    private var isNewConnection: Bool = true

    init(_ board: LoggingBoard) {
        self.board = board
    }

    var health: NodeHealth { assessor.assess(at: clock.now).health }
    var wantsPowerOff: Bool { assessor.assess(at: clock.now).findings.contains { $0.consequence == .corruptsData } }

    /// Time passes without a look.
    mutating func wait(seconds: Int) {
        clock.advance(by: .seconds(seconds))
        wall += Int64(seconds)
        board.clock += UInt32(seconds)
    }

    /// - Parameter entryLimit: most entries of one report.
    mutating func look(times: Int, entryLimit: Int = .max) throws {
        let target: BMCTarget = BMCTarget(transport: .openIPMI(device: "/dev/ipmi0"), cacheDirectory: "/nowhere")
        for _ in 0..<times {
            wait(seconds: 5)
            let now: MonotonicInstant = clock.now
            let reader: SELReader<LoggingBoard> = SELReader(
                source: board, mapping: BMCErrorMapping(target: target), deadline: now.advanced(by: .seconds(1)),
                entryLimit: entryLimit, clock: { now })
            let (look, news): (SELLook, SELLook?) = try reader.look(&tracker, restarts: isNewConnection)
            var stamped: SELStatus = look.status
            origin.stamp(&stamped, from: board, at: now) { [wall] in Double(wall) }
            let (status, entries): (SELStatus, [SELEntry]) = outbox.report(
                BMCPass.SEL(
                    news: news?.entries(Self.decode) ?? [], newsChange: news?.status.change, status: stamped,
                    entries: look.entries(Self.decode), shortfall: look.shortfall))
            var report: ProbeReport = builder.report(
                at: now, outcome: look.shortfall == nil ? .complete : ProbeOutcome(status: .partial, code: "busy"),
                sensors: [.inlet(24), .memory()], entries: entries, status: status)
            report.wallTime = Double(wall)
            assessor.received(report, at: now)
            outbox.delivered()
            isNewConnection = false
        }
    }

    mutating func restartDaemon() throws {
        let stored: Data = try JSONEncoder().encode(assessor.memory)
        assessor = Assessor(
            configuration: AssessorConfiguration(), memory: try JSONDecoder().decode(AssessorMemory.self, from: stored))
        isNewConnection = true
    }

    mutating func reboot() throws {
        try restartDaemon()
        (tracker, outbox, origin) = (SELTracker(), SELOutbox(), SELOrigin())
    }

    mutating func clear() { _ = assessor.clear(at: clock.now) }

    private static func decode(_ record: SELRecord) -> SELEntry {
        SELEntry(record, table: SDRTable([]), words: SELWords(event: "event", state: .critical))
    }
}
