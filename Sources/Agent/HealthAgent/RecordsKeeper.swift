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
    private var file: RecordsFile?
    private var attempt: (revision: Int, at: MonotonicInstant) = (0, MonotonicInstant(nanoseconds: 0))
    private var startedAt: MonotonicInstant?

    /// In memory only.
    package init() {}

    init(_ records: NodeRecords, file: RecordsFile, channels names: [String], at now: MonotonicInstant) {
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
        status.uptimeMilliseconds = startedAt?.age(at: now.instant).wholeMilliseconds
    }

    /// - Parameter request: nil ends the mute.
    mutating func mute(_ request: OperatorRequest?, owner: String, at now: Moment) -> (ProgressLine.Result, String) {
        guard let request else {
            defer { records.mute = nil }
            return (
                .ok,
                records.mute?.until ?? 0 > Int64(now.wall)
                    ? "\(owner) unmuted notifications" : "Notifications were not muted"
            )
        }
        guard let duration: Duration = request.duration.flatMap(DurationText.parse), duration <= Self.longestMute else {
            return (
                .refused, "A mute needs a duration of at most 30d. To silence one part for longer, add an [[override]]."
            )
        }
        let until: Int64 = Int64(now.wall) + duration.components.seconds
        let reason: String = Printable.clean(request.reason ?? "no reason given", limit: OperatorRequest.longestReason)
        records.mute = NotificationsDocument.Mute(until: until, owner: owner, reason: reason)
        return (.ok, "\(owner) muted this node's notifications until \(CivilDate.text(until)) UTC: \(reason)")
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
