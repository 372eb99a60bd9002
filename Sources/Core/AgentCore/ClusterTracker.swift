package import HealthModel
package import HealthPolicy

/// What is known of the cluster, and the one read or preview that is in flight.
package struct ClusterTracker: Sendable {
    private enum Query {
        /// `renewing` holds previews that stay valid if the CIB turns out to be unchanged.
        case read(renewing: [PreviewKnowledge])
        case preview(PreviewRequest, renewsFailure: Bool)
    }

    /// The longest run of heartbeats that check only the CIB's revision.
    private static let heartbeatsBetweenReads: Int = 20

    package private(set) var knowledge: ClusterKnowledge = .never
    /// Kept while the cluster is unreachable.
    package private(set) var lastView: ClusterView?
    package private(set) var statements: StatementBook = StatementBook()
    package private(set) var previews: [PreviewKnowledge] = []
    /// When the CIB was last known to match the view.
    package private(set) var unchangedAt: MonotonicInstant?
    /// The revision that two reads in a row showed with the DC idle. A read consists of several commands, so only the
    /// second is known to be that new in all its parts.
    private(set) var settledRevision: String?
    private(set) var readCount: Int = 0
    private var attemptedAt: MonotonicInstant?
    private var unreachableSince: MonotonicInstant?
    /// Since when each node has been online in every read, with none failing.
    private var audibleSince: [String: MonotonicInstant] = [:]
    private var isOutdated: Bool = false
    private var pending: (id: RequestID, query: Query, since: MonotonicInstant)?

    package var view: ClusterView? { if case .view(let view) = knowledge { view } else { nil } }

    package var isReachable: Bool { if case .view = knowledge { true } else { false } }

    package var alarm: Alarm? {
        guard case .unreachable(let message) = knowledge else { return nil }
        return Alarm(.clusterUnreachable, .critical, "The cluster is unreachable: \(message)", affects: .both)
    }

    /// For how long a heartbeat of the node could have been heard; nil if none can be now.
    package func timeListening(to node: String, at now: MonotonicInstant) -> Duration? {
        audibleSince[node]?.age(at: now)
    }

    var pendingID: RequestID? { pending?.id }

    var wait: ActuatorWait? {
        pending.map {
            if case .read = $0.query { return ActuatorWait(task: "to read the cluster", since: $0.since) }
            return ActuatorWait(task: "to preview a move", since: $0.since)
        }
    }

    // MARK: - When to read

    mutating func markOutdated() { isOutdated = true }

    /// - Parameter interval: nil while nothing needs watching.
    func needsRead(every interval: Duration?, at now: MonotonicInstant) -> Bool {
        guard let interval, !isOutdated else { return isOutdated }
        return attemptedAt.map { $0.age(at: now) >= interval } ?? true
    }

    /// Pacemaker may be stopped for days, so retries slow down to the heartbeat interval.
    func backedOffInterval(_ settings: AgentSettings) -> Duration {
        guard let unreachableSince, let attemptedAt else { return settings.watchInterval }
        return max(settings.watchInterval, min(unreachableSince.age(at: attemptedAt) / 2, settings.heartbeatInterval))
    }

    /// Full reads are most of an idle agent's cost. The engine still asks for a fresh view before it acts (I2).
    func revisionSuffices(heartbeat: Duration, at now: MonotonicInstant) -> Bool {
        guard settledRevision != nil, let observedAt = lastView?.observedAt else { return false }
        return observedAt.age(at: now) < heartbeat * Self.heartbeatsBetweenReads
    }

    func hasFailed(since instant: MonotonicInstant) -> Bool {
        unreachableSince != nil && attemptedAt.map { $0 > instant } == true
    }

    // MARK: - Requests

    /// Supersedes the query in flight.
    mutating func read(renewing: [PreviewKnowledge] = [], at now: MonotonicInstant, _ out: inout Outbox) {
        if let pending { out.add(.cancel(pending.id)) }
        isOutdated = false
        readCount += 1
        pending = (out.request(.observe), .read(renewing: renewing), now)
    }

    /// - Parameter renewsFailure: false where an operator is waiting to hear of a failure.
    mutating func preview(
        _ request: PreviewRequest, renewsFailure: Bool = true, at now: MonotonicInstant, _ out: inout Outbox
    ) {
        pending = (out.request(.preview(request)), .preview(request, renewsFailure: renewsFailure), now)
    }

    /// We changed the cluster. Whatever was asked before may describe the old state.
    mutating func invalidate(at now: MonotonicInstant, _ out: inout Outbox) {
        previews = []
        isOutdated = true
        if pending != nil { read(at: now, &out) }
    }

    // MARK: - Replies

    /// The reply to `pendingID`.
    mutating func received(_ reply: Reply, viewTimeToLive: Duration, at now: MonotonicInstant, _ out: inout Outbox) {
        guard let (_, query, since) = pending else { return }
        pending = nil
        switch (query, reply) {
        case (.read(let renewing), .view(let view, let received)):
            let isUnchanged: Bool = view.revision != nil && view.revision == lastView?.revision
            adopt(view, isUnchanged: isUnchanged, at: now, &out)
            heard(received, at: view.observedAt, &out)
            for preview in renewing where isUnchanged { store(preview.seen(at: view.observedAt)) }
        case (.read, _):
            out.record(.unreachable(reply.failure, isNew: unreachableSince == nil))
            knowledge = .unreachable(reply.failure.message)
            (attemptedAt, unreachableSince, settledRevision) = (now, unreachableSince ?? now, nil)
            audibleSince = [:]
        case (.preview, .preview(let preview)):
            store(.preview(preview))
            renewIfOutlasted(since: since, viewTimeToLive, at: now, &out)
        case (.preview(let request, let renewsFailure), _):
            store(.failed(request, at: now, message: reply.failure.message))
            if renewsFailure { renewIfOutlasted(since: since, viewTimeToLive, at: now, &out) }
        }
    }

    mutating func heard(_ received: [ReceivedStatement], at instant: MonotonicInstant, _ out: inout Outbox) {
        statements.read(received, at: instant)
        out.record(.statements(statements.all))
    }

    mutating func revisionChecked(_ reply: Reply, askedAt: MonotonicInstant) {
        if case .revision(let revision) = reply, revision == settledRevision {
            unchangedAt = askedAt
        } else {
            isOutdated = true
        }
    }

    private mutating func adopt(_ read: ClusterView, isUnchanged: Bool, at now: MonotonicInstant, _ out: inout Outbox) {
        var view: ClusterView = read
        let took: Duration = view.observedAt.age(at: now)
        // Rounded, because the history stores equal views once.
        if took >= ClusterView.slow { view.readIn = ClusterView.slow * (took / ClusterView.slow).rounded(.up) }
        settledRevision = isUnchanged && view.transition == .idle ? view.revision : nil
        (knowledge, lastView, previews) = (.view(view), view, [])
        (attemptedAt, unreachableSince, unchangedAt) = (now, nil, nil)
        audibleSince = view.nodes.filter(\.online).reduce(into: [:]) { $0[$1.name] = audibleSince[$1.name] ?? now }
        out.record(.view(view))
    }

    private mutating func store(_ preview: PreviewKnowledge) {
        previews.removeAll { $0.request == preview.request }
        previews.append(preview)
    }

    /// A preview that outlasts the view would do so every time, and nothing is done on an old view (I2). So the cluster
    /// is read again: a preview made between two reads of the same CIB is as fresh as the second.
    private mutating func renewIfOutlasted(
        since start: MonotonicInstant, _ timeToLive: Duration, at now: MonotonicInstant, _ out: inout Outbox
    ) {
        guard let view else { return }
        let lifetime: Duration = view.timeToLive(atLeast: timeToLive)
        // Left for deciding. A preview quicker than this is not why the view is old.
        let margin: Duration = lifetime / 10
        guard start.age(at: now) > margin, view.observedAt.age(at: now) > lifetime - margin else { return }
        read(renewing: previews, at: now, &out)
    }
}

/// A request that the actuator has yet to answer, for an operator who waits behind it.
struct ActuatorWait: Sendable {
    let task: String
    let since: MonotonicInstant

    func text(at now: MonotonicInstant) -> String {
        guard since.age(at: now) >= .seconds(5) else {
            return "forewarn-actuator is busy"
        }
        return
            "forewarn-actuator was asked \(task) and has not answered for \(since.age(at: now).components.seconds) s. It or Pacemaker is slow or hung. "
            + "Check systemctl status forewarn-actuator pacemaker"
    }
}
