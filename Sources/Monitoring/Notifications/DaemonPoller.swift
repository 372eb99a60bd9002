internal import AgentAPI
internal import HealthModel
internal import LinuxAccess

/// The notifier's connection to the daemon.
struct DaemonPoller: Sendable {
    private let daemon: APIClient
    /// The past is long, so it is fetched only when other problems have closed.
    private var endings: (ids: Set<String>, problems: [ProblemDocument]) = ([], [])
    private var reported: (channels: [NotificationsDocument.Channel], at: MonotonicInstant)?

    init(socket: String) {
        daemon = APIClient(socket: socket)
    }

    /// The status also lists those ended problems that `state` still holds active.
    mutating func poll(for state: NotifierState) async -> NotifierState.Poll {
        do throws(APIError) {
            // The ledger first, so that the status describes the cluster after each of its entries.
            let ledger: LedgerDocument = try APIClient.decode(LedgerDocument.self, await daemon.get("/v1/ledger"))
            var status: StatusDocument = try APIClient.decode(StatusDocument.self, await daemon.get("/v1/status"))
            let closed: Set<String> = state.closed(in: status)
            if closed != endings.ids, status.problems != nil {
                let events: EventsDocument = try APIClient.decode(EventsDocument.self, await daemon.get("/v1/events"))
                endings = (
                    closed,
                    events.problems.filter { $0.outcome != nil && closed.contains(Notice.id(.finding, key: $0.id)) }
                )
            }
            status.problems? += endings.problems
            return .success((status, ledger))
        } catch {
            reported = nil
            return .failure(error)
        }
    }

    /// A failure shows in the daemon's status as a monitor that does not run.
    mutating func report(_ channels: [NotificationsDocument.Channel], hasRefusedFile: Bool) async {
        let now: MonotonicInstant = MonotonicClock.now()
        if let reported, reported.channels == channels, reported.at.age(at: now) < NotificationsDocument.reportInterval
        {
            return
        }
        reported = (channels, now)
        try? await daemon.order(
            NotificationsDocument.reportPath + (hasRefusedFile ? "?\(NotificationsDocument.refusedQuery)" : ""),
            channels
        ) { _ in }
    }
}
