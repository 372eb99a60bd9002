import AgentAPI
import FoundationEssentials
import HealthModel
import HealthPolicy
import HealthTestKit
import PartRecords

@testable import Notifications

/// A standalone server on a simulated clock: hardware, the real assessor and problem records, and the notifier.
struct Server {
    var stage: Stage
    var sensors = ReportBuilder.nominalSensors()
    /// By probe.
    var measurements: [String: [Measurement]] = [:]
    var uses: [DeviceUse] = []
    var parts: [Part]?
    var log: [SELEntry] = []
    var deadProbes: Set<String> = []
    var assessor = Assessor()
    var records = NodeRecords()
    private var logSent: Int?
    private var stored = NodeRecords()
    private var showsMutes = false

    init(_ channel: String = "") throws {
        stage = try Stage("[[channel]]\nurl = 'http://localhost/topic'\n" + channel)
        (stage.status.standalone, stage.status.cluster, stage.status.peer) = (
            true, ClusterDocument(unreachable: ""), []
        )
        _ = records.resume(at: now, wall: stage.now.wall, boot: stage.now.boot)
    }

    var now: MonotonicInstant { stage.now.instant }

    static func part(
        _ kind: ComponentKind, _ name: String, _ counts: [QuantityName: Double] = [:], _ states: [StateName] = [],
        serial: String = "S1"
    ) -> Measurement {
        Measurement(
            component: Component(kind: kind, id: "id-\(name)", name: kind == .drive ? "\(name) (M)" : name),
            identity: ["serial": serial],
            quantities: counts.map {
                Quantity($0, $1, $0 == .spaceFree ? .percent : .count, kind: $0 == .spaceFree ? .gauge : .counter)
            }, states: states)
    }

    mutating func drive(_ counts: [QuantityName: Double], _ states: [StateName] = [], serial: String = "S1") {
        measurements["disk"] = [Self.part(.drive, "sda", counts, states, serial: serial)]
    }

    mutating func mirrorDrive() {
        let mirror = Carried(kind: .array, name: "md0", redundancy: Redundancy(members: 2, working: 2, needed: 1))
        uses = [
            DeviceUse(
                component: Self.part(.drive, "sda").component, carries: [mirror, Carried(kind: .mount, name: "/")])
        ]
    }

    mutating func heat(_ value: Double) { sensors = sensors.with(.temperature("CPU Temp", value)) }

    @discardableResult
    mutating func run(_ seconds: Int64 = 200) -> [Message] {
        (0..<seconds / 10).flatMap { _ in
            let change: SELStatus.Change = logSent == nil ? .first : logSent == log.count ? .unchanged : .appended
            report(
                "bmc",
                sensors.map(Reading.sensor) + log.dropFirst(logSent ?? 0).map(Reading.selEntry) + [
                    .selStatus(.status(change, entries: log.count))
                ])
            if !deadProbes.contains("bmc") { logSent = log.count }
            for (probe, all) in measurements {
                report(probe, all.map(Reading.measurement) + (probe == "disk" ? uses.map(Reading.use) : []))
            }
            publish()
            return stage.run(10, step: 10)
        }
    }

    mutating func headlines(_ seconds: Int64 = 200) -> [String] {
        run(seconds).flatMap(\.notifications).map(\.headline)
    }

    mutating func restartDaemon() throws {
        records = try JSONDecoder().decode(NodeRecords.self, from: JSONEncoder().encode(records))
        var memory = try JSONDecoder().decode(AssessorMemory.self, from: JSONEncoder().encode(assessor.memory))
        memory.carried = records.resume(at: now, wall: stage.now.wall, boot: stage.now.boot)
        (assessor, logSent) = (Assessor(configuration: assessor.configuration, memory: memory), nil)
    }

    /// Loses what the records have not asked to store.
    mutating func reboot() throws {
        try stage.reboot()
        records = stored
        try restartDaemon()
    }

    mutating func mute(_ components: [String]?, for seconds: Int64) {
        var mute = NotificationsDocument.Mute(until: stage.now.wall + seconds, owner: "root", reason: "swap")
        (mute.components, showsMutes) = (components, true)
        records.add(mute, at: now, wall: stage.now.wall)
        publish()
    }

    mutating func clear() {
        if case .cleared = assessor.clear(at: now) { publish(after: .cleared) }
    }

    mutating func clear(_ name: String) throws {
        let parts = try records.part(named: name, assessor.readings(at: now)).components
        if case .cleared = assessor.clear(parts: parts, at: now) { publish(after: .partsCleared(parts)) }
    }

    mutating func ack(_ name: String) -> Bool {
        guard case .accepted(let component, _) = assessor.acceptCounters(of: name, at: now) else { return false }
        publish(after: .acknowledged(component))
        return true
    }

    private mutating func report(_ probe: String, _ readings: [Reading]) {
        guard !deadProbes.contains(probe) else { return }
        var report = ProbeReport(
            probe: probe, source: "test", sequence: UInt64(stage.seconds), observedAt: now,
            wallTime: Double(stage.now.wall),
            durationMilliseconds: 1,
            outcome: .complete, readings: readings)
        if probe == "bmc" { report.parts = parts }
        assessor.received(report, at: now)
        records.advance(to: now, wall: stage.now.wall)
        records.received(report, overrides: [], wall: stage.now.wall)
    }

    private mutating func publish(after dismissal: Dismissal? = nil) {
        let (assessment, wall) = (assessor.assess(at: now), stage.now.wall)
        stage.status.health = assessment.health
        stage.status.assessment = AssessmentDocument(
            complete: assessment.complete, findings: assessment.findings.map { FindingDocument($0, at: now) },
            senses: assessment.senses.map { SenseDocument($0, at: now) })
        stage.status.alarmDetails =
            assessment.health == .red ? [Alarm(Alarm.Code(rawValue: "node-unhealthy"), .critical, "unhealthy")] : []
        records.update(from: assessor, after: dismissal, at: now, wall: wall)
        records.complete(&stage.status, wall: wall)
        if records.revision != stored.revision { stored = records }
        var notifications = NotificationsDocument(monitorRunning: true, channels: [], mute: nil)
        records.addMutes(to: &notifications, wall: wall)
        if showsMutes { stage.status.notifications = notifications }
        stage.status.problems? += records.events(node: "a", []).problems.filter { $0.outcome != nil }
    }
}
