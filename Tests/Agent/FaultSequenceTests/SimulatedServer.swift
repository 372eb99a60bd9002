import AgentAPI
import AgentConfiguration
import FoundationEssentials
import HealthModel
import HealthPolicy
import HealthTestKit
import PartRecords
import PolicyConfiguration

@testable import BMCProbe

/// One server in virtual time at the shipped settings. The BMC probe's own plan mixes the sweeps and the short passes,
/// and a restart keeps only what the daemon stores.
struct SimulatedServer {
    /// What the BMC reads now.
    var sensors: [SensorReading]
    var isBMCAnswering = true
    var isLogFull = false
    /// While it is set, the probe's sweep is unfinished, and it reports only these sensors.
    var readSoFar: [Int]?
    /// What the other probes read now. They report once a minute.
    var probes: [String: [Reading]] = [:]

    private let configuration: Configuration
    private let clock = ManualClock()
    private var assessor: Assessor
    private var records = NodeRecords()
    private var plan: BMCPlan
    private var log: [SELEntry] = []
    /// nil until the probe has read the log.
    private var entriesRead: Int?
    private var othersDue: MonotonicInstant
    private var sequence: UInt64 = 0
    private var passDue: MonotonicInstant
    private var logDue: MonotonicInstant
    /// The record of the sensor that each entry of the log names.
    private var named: [Int] = []
    private var reference: [SensorReading] = []
    private(set) var requests = 0
    /// By record: the longest time between two readings.
    private(set) var gaps: [Int: (longest: Duration, last: MonotonicInstant)] = [:]

    init(_ sensors: [SensorReading]) throws {
        self.sensors = sensors
        configuration = try Configuration.defaults()
        assessor = Assessor(configuration: AssessorConfiguration(configuration))
        plan = Self.plan(configuration)
        (othersDue, passDue, logDue) = (clock.now, clock.now, clock.now)
    }

    private static func plan(_ configuration: Configuration) -> BMCPlan {
        let bmc = configuration.bmc
        return BMCPlan(interval: bmc.pollInterval, requestsPerMinute: bmc.requestsPerMinute, isLAN: false)
    }

    var assessment: Assessment { assessor.assess(at: clock.now) }
    var faults: [String] { assessment.findings.filter { $0.severity > .advisory }.map(\.id) }
    var openRules: [String] { records.events(node: "a", []).problems.filter { $0.outcome == nil }.map(\.rule) }
    private var wall: Int64 { 1_700_000_000 + clock.now.nanoseconds / 1_000_000_000 }

    /// - Returns: the health after each look at the log.
    @discardableResult
    mutating func run(seconds: Int) -> [NodeHealth] { run(for: .seconds(seconds)) }

    @discardableResult
    mutating func run(for duration: Duration) -> [NodeHealth] {
        let end = clock.now.advanced(by: duration)
        var seen: [NodeHealth] = []
        while clock.now < end {
            let now = clock.now
            if now >= othersDue {
                for (probe, readings) in probes.sorted(by: { $0.key < $1.key }) {
                    deliver(readings, from: probe, sweep: true, validSeconds: 90)
                }
                othersDue = now.advanced(by: .seconds(60))
            }
            let hasNews = now >= logDue && (log.count != entriesRead || !isBMCAnswering)
            if now >= passDue || hasNews {
                readBMC(now >= passDue ? plan.due(at: now) : .look(plan.urgentRecords(at: now)))
                records.update(from: assessor, at: now, wall: wall)
                passDue = now.advanced(by: max(.milliseconds(100), plan.next(after: now, at: now)))
                logDue = now
            }
            if now >= logDue {
                (requests, logDue) = (requests + 1, now.advanced(by: plan.pace.log))
                seen.append(assessment.health)
            }
            clock.advance(by: now.age(at: min(passDue, logDue, end)))
        }
        return seen
    }

    /// The health once the hardware's last change has been confirmed; nil if it keeps changing.
    mutating func settle(watching seconds: Int = 60) -> NodeHealth? {
        run(seconds: 85)
        let seen = Set(run(seconds: seconds))
        return seen.count == 1 ? seen.first : nil
    }

    /// Time passes without a report.
    func pause(seconds: Int) { clock.advance(by: .seconds(seconds)) }

    /// - Parameter edit: changes the stored JSON.
    mutating func restart(editing edit: (String) -> String = { $0 }) throws {
        func stored<Value: Codable>(_ value: Value) throws -> Value {
            let json: String = edit(String(decoding: try JSONEncoder().encode(value), as: UTF8.self))
            return try JSONDecoder().decode(Value.self, from: Data(json.utf8))
        }
        var memory = try stored(assessor.memory)
        records = try stored(records)
        memory.carried = records.resume(at: clock.now, wall: wall)
        assessor = Assessor(configuration: AssessorConfiguration(configuration), memory: memory)
        (plan, entriesRead, othersDue, passDue) = (Self.plan(configuration), nil, clock.now, clock.now)
    }

    mutating func clear() {
        _ = assessor.clear(at: clock.now)
        records.update(from: assessor, after: .cleared, at: clock.now, wall: wall)
    }

    mutating func acknowledge(_ name: String) { _ = assessor.acceptCounters(of: name, at: clock.now) }

    mutating func logMemoryEvent(offset: Int, module: Int? = nil, _ direction: EventDirection = .assertion) {
        let sensor = sensors.first { $0.component.kind == .memory } ?? .memory()
        var entry = SELEntry.event(
            log.count + 1, of: sensor, typeCode: 0x0C, offset: offset, direction, timestamp: wall)
        if let module { entry.eventData = [0x30 | offset, 0xFF, module] }
        log.append(entry)
        named.append(sensor.recordID)
    }

    /// The crossing of a temperature's upper critical threshold.
    mutating func logHeat(of sensor: SensorReading, _ direction: EventDirection) {
        log.append(.event(log.count + 1, of: sensor, typeCode: 1, eventType: 1, offset: 9, direction, timestamp: wall))
        named.append(sensor.recordID)
    }

    /// An entry of a sensor that cannot be read.
    mutating func logSeverity(_ offset: Int, of name: String, typeCode: Int, module: String? = nil) {
        let sensor = SensorReading.discrete(typeCode == 0x0C ? .memory : .voltage, "", name, bits: 0, number: 0xF1)
        var entry = SELEntry.event(
            log.count + 1, of: sensor, typeCode: typeCode, eventType: 0x07, offset: offset, timestamp: wall)
        entry.module = module
        log.append(entry)
        named.append(-1)
    }

    /// What `forewarn assess` says of the same readings and log.
    var snapshot: [Verdict] {
        SnapshotJudge.judge(sensors.map(Reading.sensor) + log.map(Reading.selEntry)).map(\.verdict)
    }

    /// As `BMCReader` does.
    private mutating func readBMC(_ pass: BMCPlan.Pass) {
        guard isBMCAnswering else {
            deliver([], from: "bmc", sweep: false, outcome: ProbeOutcome(status: .failed, code: "timeout"))
            return plan.ended(pass, began: clock.now, at: clock.now, sensors: [], entries: 0, change: nil, beyond: 0)
        }
        let entries = log.dropFirst(entriesRead ?? 0)
        let change: SELStatus.Change = entriesRead == nil ? .first : entries.isEmpty ? .unchanged : .appended
        var status = SELStatus.status(change, entries: log.count, lastAddition: log.last?.timestamp ?? 0)
        status.overflow = isLogFull
        plan.saw(status)
        var effort = BMCEffort()
        if change == .appended || plan.confirms(at: clock.now) {
            effort.isSteady = reference.count { sensors.contains($0) } >= 6
            requests += reference.count
            if change == .appended { status.sensorsSteady = effort.isSteady }
        }
        var read = sensors
        if case .look(var records) = pass {
            records += change == .appended ? named.suffix(entries.count) : []
            if !records.isEmpty { records += reference.map(\.recordID).filter { !records.contains($0) }.prefix(1) }
            read = sensors.filter { records.contains($0.recordID) }
            if plan.confirms(at: clock.now), effort.isSteady == false { read = [] }
        } else if readSoFar == nil {
            let nominal = sensors.filter { $0.state == .nominal && $0.value != 0 }
            let kinds = Dictionary(grouping: nominal, by: \.sensorType).sorted { $0.key > $1.key }.map(\.value)
            reference = Array((0..<8).flatMap { round in kinds.compactMap { $0.dropFirst(round).first } }.prefix(8))
        }
        if let readSoFar { read = readSoFar.map { sensors[$0] } }
        (entriesRead, requests) = (log.count, requests + read.count + entries.count)
        for record in read.map(\.recordID) {
            gaps[record] = (gaps[record].map { max($0.longest, $0.last.age(at: clock.now)) } ?? .zero, clock.now)
        }
        let samples = read.filter { pass == .sweep || plan.sampleEnd(of: $0, at: clock.now) == nil }
        deliver(
            samples.map(Reading.sensor) + entries.map(Reading.selEntry) + [.selStatus(status)], from: "bmc",
            sweep: pass == .sweep && readSoFar == nil)
        effort.isUnfinished = pass == .sweep && readSoFar != nil
        plan.ended(
            pass, began: clock.now, at: clock.now, sensors: read, entries: entries.count, change: change, beyond: 0,
            effort: effort)
    }

    private mutating func deliver(
        _ readings: [Reading], from probe: String, sweep: Bool, outcome: ProbeOutcome = .complete,
        validSeconds: Double? = nil
    ) {
        sequence += 1
        let report = ProbeReport(
            probe: probe, source: "simulated", sequence: sequence, observedAt: clock.now, wallTime: Double(wall),
            durationMilliseconds: 1, outcome: outcome, readings: readings, sweep: sweep,
            nextWithinMilliseconds: validSeconds.map { $0 * 1000 })
        assessor.received(report, at: clock.now)
        records.received(report, overrides: [], wall: wall)
    }
}
