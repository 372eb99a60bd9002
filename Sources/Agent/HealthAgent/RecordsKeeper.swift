internal import AgentAPI
internal import AgentCore
internal import HealthModel
internal import HealthPolicy
internal import LinuxAccess
internal import PartRecords

/// Keeps `NodeRecords` in step with the state machine, and knows when they have to be written.
package struct RecordsKeeper: Sendable {
    /// A longer silence is an override's job.
    private static let longestMute: Duration = .seconds(30 * 86_400)
    private static let retryDelay: Duration = .seconds(10)

    private(set) var records: NodeRecords = NodeRecords()
    private(set) var isWriting: Bool = false
    private(set) var writeError: String?
    var channels: ChannelWatch?
    /// The file that exists from `forewarn leave` until `rejoin`.
    var departureRecord: String?
    private var file: RecordsFile?
    private var attempt: (revision: Int, at: MonotonicInstant) = (0, MonotonicInstant(nanoseconds: 0))
    private var startedAt: MonotonicInstant?

    /// In memory only.
    package init() {}

    init(
        _ records: NodeRecords, file: RecordsFile, channels names: [String], departureRecord: String? = nil,
        at now: MonotonicInstant
    ) {
        self.departureRecord = departureRecord
        (self.records, self.file, channels, startedAt) = (records, file, ChannelWatch(names: names, at: now), now)
    }

    mutating func received(_ report: ProbeReport, _ machine: AgentStateMachine, at now: Moment) {
        records.received(report, overrides: machine.settings.overrides, wall: Int64(now.wall))
    }

    mutating func update(_ machine: AgentStateMachine, after dismissal: Dismissal? = nil, at now: Moment) {
        guard let assessor: Assessor = machine.assessor as? Assessor else { return }
        records.update(from: assessor, after: dismissal, at: now.instant, wall: Int64(now.wall))
    }

    mutating func complete(_ status: inout StatusDocument, _ machine: AgentStateMachine, at now: Moment) {
        guard machine.assessor is Assessor else { return }
        if records.hasOpenProblems || !status.assessment.findings.isEmpty { update(machine, at: now) }
        records.complete(&status, wall: Int64(now.wall))
        status.notifications = channels?.document(mute: records.mute, at: now.instant, wall: Int64(now.wall))
        status.notifications?.partMutes = records.partMutes?.active(at: Int64(now.wall)) ?? []
        status.acknowledgements = acknowledgements(machine, at: now.instant)
        if status.standalone != true, departureRecord.map(FileName.exists) == true { status.hasLeft = true }
        if status.hasLeft == true, !status.cluster.reachable {
            let alarms: [Alarm] = status.typedAlarms.filter { !$0.facts.has(.outsideCluster) }
            (status.alarmDetails, status.alarms) = (alarms, alarms.map(\.message))
            status.protection = Protection(status)
        }
        status.uptimeMilliseconds = startedAt?.age(at: now.instant).wholeMilliseconds
    }

    private func acknowledgements(_ machine: AgentStateMachine, at now: MonotonicInstant) -> [AcknowledgementDocument]?
    {
        guard let accepted: [AcceptedCounters] = (machine.assessor as? Assessor)?.acceptedCounters, !accepted.isEmpty
        else { return nil }
        let readings: [ComponentReading] = machine.assessor.readings(at: now)
        return accepted.compactMap { counts in
            readings.first { counts.covers($0.component) }.map(records.names).map {
                AcknowledgementDocument(title: $0.title, argument: $0.argument, counts: counts.values)
            }
        }
    }

    mutating func read(_ view: ClusterView?) { if let view { records.read(view) } }

    func replacedDrives(_ machine: AgentStateMachine, at now: MonotonicInstant) -> [Component] {
        (machine.assessor as? Assessor).map { records.replacedDrives($0, at: now) } ?? []
    }

    /// - Parameter part: nil for the whole node.
    mutating func unmute(_ part: PartChoice?, owner: String, at now: Moment) -> String {
        var wasMuted: Bool = records.partMutes?.end(part?.components.map(\.key), at: Int64(now.wall)) == true
        if part == nil { (wasMuted, records.mute) = (wasMuted || records.mute?.until ?? 0 > Int64(now.wall), nil) }
        let about: String = part.map { " about \($0.title)" } ?? ""
        return wasMuted ? "\(owner) unmuted notifications\(about)" : "Notifications\(about) were not muted"
    }

    mutating func mute(_ part: PartChoice?, _ request: OperatorRequest, owner: String, at now: Moment) -> (
        ProgressLine.Result, String
    ) {
        guard let duration: Duration = request.duration.flatMap(DurationText.parse), duration <= Self.longestMute else {
            return (
                .refused, "A mute needs a duration of at most 30d. To silence one part for longer, add an [[override]]."
            )
        }
        let until: Int64 = Int64(now.wall) + duration.components.seconds
        let reason: String = Printable.clean(request.reason ?? "no reason given", limit: OperatorRequest.longestReason)
        var mute: NotificationsDocument.Mute = NotificationsDocument.Mute(until: until, owner: owner, reason: reason)
        if let part {
            (mute.part, mute.components) = (part.title, part.components.map(\.key))
            var mutes: PartMutes = records.partMutes ?? PartMutes()
            mutes.add(mute, at: Int64(now.wall))
            records.partMutes = mutes
        } else {
            records.mute = mute
        }
        let subject: String = part.map { "notifications about \($0.title)" } ?? "this node's notifications"
        return (.ok, "\(owner) muted \(subject) until \(CivilDate.text(until)) UTC: \(reason)")
    }

    /// The write that is due; report its result with `written`.
    mutating func takeWrite(at now: MonotonicInstant) -> (@Sendable () async -> String?)? {
        let isRetry: Bool = writeError != nil && attempt.at.age(at: now) >= Self.retryDelay
        guard let file, !isWriting, records.revision != attempt.revision || isRetry else { return nil }
        (isWriting, attempt) = (true, (records.revision, now))
        return { [records] in await file.save(records) }
    }

    mutating func written(error: String?) { (isWriting, writeError) = (false, error) }
}
