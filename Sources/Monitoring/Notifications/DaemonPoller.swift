internal import AgentAPI
internal import HealthModel
internal import LinuxAccess

/// The notifier's connection to the daemon.
struct DaemonPoller: Sendable {
    private let daemon: APIClient
    /// The past is long, so it is fetched only when other problems have closed.
    private var endings: (ids: Set<String>, problems: [ProblemDocument]) = ([], [])
    private var revision: UInt32?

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
            return .failure(error)
        }
    }

    /// Reports the channels, and waits until the status has changed or the time is over. Without a report, the daemon's
    /// status shows a monitor that does not run.
    ///
    /// - Returns: whether the status has changed.
    mutating func report(_ channels: [NotificationsDocument.Channel], hasRefusedFile: Bool, waiting seconds: Int)
        async throws(APIError) -> Bool
    {
        let known: UInt32? = revision.take()
        let query: String = StatusWait(known: known, seconds: seconds).query
        var last: UInt32?
        try await daemon.order(
            "\(NotificationsDocument.reportPath)?\(query)"
                + (hasRefusedFile ? "&\(NotificationsDocument.refusedQuery)" : ""), channels
        ) { last = UInt32(String(decoding: $0, as: UTF8.self)) }
        revision = last
        return last == nil || last != known
    }
}
