internal import AgentAPI
internal import AgentConfiguration
internal import LinuxAccess
internal import Notifications
internal import StatusServer

/// `forewarn-monitor`: everything that faces the network, in one unprivileged process that can only read the daemon.
package enum MonitorService {
    package static let version: String = AgentVersion.text
    package static let defaultConfiguration: String = Configuration.defaultPath

    /// Runs until SIGTERM or SIGINT.
    ///
    /// - Returns: the exit code: 0, 1 if another instance runs, 78 for an unusable configuration.
    package static func run(configurationPath path: String) async -> Int32 {
        ProcessSignals.ignoreBrokenPipe()
        let terminations: AsyncStream<Int32> = ProcessSignals.terminations()
        let configuration: Configuration
        var hasRefusedFile: Bool = false
        do {
            configuration = try AcceptedConfiguration.load(path: path) {
                hasRefusedFile = true
                log($0)
            }
        } catch {
            log(error.description)
            return 78
        }
        var listener: UnixListener?
        do {
            listener = try UnixListener.bind(path: ChannelTest.socket(configuration), mode: 0o600)
        } catch {
            guard error.code != .inUse else {
                log("Another forewarn-monitor uses \(configuration.monitor.stateDirectory): stop it first.")
                return 1
            }
            // A full or failing disk is when notifications are needed.
            log("forewarn notify test is unavailable: \(error)")
        }
        defer { listener?.close() }
        let notifier: Notifier = Notifier(configuration, hasRefusedFile: hasRefusedFile, log: log)
        let changes: WakeSignal = WakeSignal()
        await withDiscardingTaskGroup { [listener] group in
            group.addTask { await notifier.run(changed: changes.fire) }
            group.addTask { await Observation.run(observation(configuration), changes: changes, log: log) }
            if let listener {
                group.addTask {
                    await ChannelTest.serve(listener, notifier: notifier, running: configuration, path: path)
                }
            }
            ServiceNotifier().ready()
            for await _ in terminations { break }
            group.cancelAll()
        }
        return 0
    }

    private static func observation(_ configuration: Configuration) -> ObservationSettings {
        let monitor = configuration.monitor
        return ObservationSettings(
            apiSocket: Configuration.Paths.readOnlySocket(beside: configuration.paths.apiSocket),
            listen: monitor.listen, allowedHosts: monitor.allowedHosts, adminGroup: configuration.access.adminGroup,
            historyPath: monitor.keepsHistory ? "\(monitor.stateDirectory)/history.sqlite" : nil)
    }

    private static func log(_ line: String) { StandardStream.error.line(line) }
}
