internal import AgentAPI
internal import Glibc
package import LinuxAccess
internal import SensorHistory
internal import WebServing

package struct ObservationSettings: Sendable {
    let apiSocket: String
    /// "IP:PORT" or "[IPv6]:PORT"; empty for no web server.
    let listen: String
    let allowedHosts: [String]
    let adminGroup: String
    /// nil for no history.
    let historyPath: String?

    package init(apiSocket: String, listen: String, allowedHosts: [String], adminGroup: String, historyPath: String?) {
        self.apiSocket = apiSocket
        self.listen = listen
        self.allowedHosts = allowedHosts
        self.adminGroup = adminGroup
        self.historyPath = historyPath
    }
}

/// The web server and the history recorder of `forewarn-monitor`.
package enum Observation {
    private static let interval: Duration = .seconds(10)

    /// Runs until cancelled. Failures are logged and retried, because the same process sends the notifications.
    ///
    /// - Parameter changes: fired when the daemon's status has changed.
    package static func run(
        _ settings: ObservationSettings, changes: WakeSignal, log: @escaping @Sendable (String) -> Void
    ) async {
        let daemon: DaemonCache = DaemonCache(fetch: APIClient(socket: settings.apiSocket).get)
        let recorder: HistoryRecorder? = settings.historyPath.map { HistoryRecorder(path: $0, log: log) }
        let routes: WebRoutes = WebRoutes(daemon: daemon, recorder: recorder, allowedHosts: settings.allowedHosts)
        let access: PortAccess = PortAccess(groups: [ReadAccess.group, settings.adminGroup])
        await withDiscardingTaskGroup { group in
            if let recorder { group.addTask { await record(from: daemon, to: recorder, changes) } }
            if !settings.listen.isEmpty { group.addTask { await serve(routes, access, on: settings.listen, log: log) } }
        }
    }

    /// Once in each minute, the history's finest step, and after a change.
    private static func record(from daemon: DaemonCache, to recorder: HistoryRecorder, _ changes: WakeSignal) async {
        while !Task.isCancelled {
            // A daemon that does not answer leaves a gap; the notifier reports it.
            if let status = try? await daemon.document(StatusDocument.self, "/v1/status"),
                let sensors = try? await daemon.document(SensorsDocument.self, "/v1/sensors")
            {
                await recorder.record(sensors, score: status.score, at: time(nil))
            } else {
                await recorder.flush()
            }
            let nextMinute: ContinuousClock.Instant = .now + .seconds(61 - time(nil) % 60)
            try? await Task.sleep(for: interval)
            await changes.wait(atMost: nextMinute - .now)
        }
        await recorder.flush()
    }

    private static func serve(
        _ routes: WebRoutes, _ access: PortAccess, on address: String, log: @Sendable (String) -> Void
    ) async {
        var reported: Bool = false
        while !Task.isCancelled {
            do {
                try await WebServer { await routes.respond(to: $0, access) }.run(on: address) { _ in
                    log("The status page is at http://\(address)/")
                }
            } catch {
                if !reported {
                    log(
                        "The status page cannot listen on \(address): \(error). Free the port or change monitor.listen."
                    )
                }
                reported = true
            }
            try? await Task.sleep(for: interval)
        }
    }
}
