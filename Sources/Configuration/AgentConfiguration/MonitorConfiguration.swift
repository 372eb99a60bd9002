extension Configuration {
    /// The status page, metrics and sensor history of `forewarn-monitor`.
    package struct Monitor: Equatable, Sendable {
        /// Empty: no TCP port is opened.
        package var listen: String = "127.0.0.1:9746"
        package var allowedHosts: [String] = []
        package var keepsHistory: Bool = true
        package var stateDirectory: String = "/var/lib/forewarn-monitor"
    }

    /// When notifications are sent, on every channel.
    package struct Notify: Equatable, Sendable {
        package var groupWait: Duration = .seconds(5)
        package var minimumInterval: Duration = .seconds(60)
        package var repeatInterval: Duration = .seconds(43_200)
        package var alarmDelay: Duration = .seconds(30)
        package var heartbeatInterval: Duration = .seconds(60)
    }
}

extension Configuration.Monitor {
    init(_ reader: inout ConfigurationReader) {
        self.init(
            listen: reader.value(MonitorKeys.listen), allowedHosts: reader.value(MonitorKeys.allowedHosts),
            keepsHistory: reader.value(MonitorKeys.history), stateDirectory: reader.value(MonitorKeys.stateDirectory))
    }
}

extension Configuration.Notify {
    init(_ reader: inout ConfigurationReader) {
        self.init(
            groupWait: reader.value(NotifyKeys.groupWait), minimumInterval: reader.value(NotifyKeys.minimumInterval),
            repeatInterval: reader.value(NotifyKeys.repeatInterval), alarmDelay: reader.value(NotifyKeys.alarmDelay),
            heartbeatInterval: reader.value(NotifyKeys.heartbeatInterval))
    }
}

enum MonitorKeys {
    private static let defaults: Configuration.Monitor = Configuration.Monitor()

    static let listen: Key<String> = .text(
        "monitor", "listen", defaults.listen, .listenAddress, "Address of the status page and metrics; empty for none.")
    static let allowedHosts: Key<[String]> = .names(
        "monitor", "allowed_hosts", defaults.allowedHosts, .networkAddress, "Extra names accepted in the Host header.")
    static let history: Key<Bool> = .boolean("monitor", "history", defaults.keepsHistory, "Record sensor history.")
    static let stateDirectory: Key<String> = .text(
        "monitor", "state_directory", defaults.stateDirectory, .absolutePath, "Sensor history and notification queue.")

    static let all: [KeyDescription] = [
        listen.description, allowedHosts.description, history.description, stateDirectory.description,
    ]
}

enum NotifyKeys {
    private static let defaults: Configuration.Notify = Configuration.Notify()

    static let groupWait: Key<Duration> = .duration(
        "notify", "group_wait", defaults.groupWait, .seconds(1)...(.seconds(600)),
        "Time to collect changes into one message.")
    static let minimumInterval: Key<Duration> = .duration(
        "notify", "min_interval", defaults.minimumInterval, .seconds(1)...(.seconds(3600)),
        "Minimum time between messages on a channel.")
    static let repeatInterval: Key<Duration> = .duration(
        "notify", "repeat_interval", defaults.repeatInterval, .seconds(60)...(.seconds(2_592_000)),
        "Time between reminders of unresolved problems.")
    static let alarmDelay: Key<Duration> = .duration(
        "notify", "alarm_delay", defaults.alarmDelay, .seconds(1)...(.seconds(3600)),
        "How long an alarm must last to be sent, and a problem be absent to be resolved.")
    static let heartbeatInterval: Key<Duration> = .duration(
        "notify", "heartbeat_interval", defaults.heartbeatInterval, .seconds(1)...(.seconds(86_400)),
        "Time between requests on a `heartbeat` channel.")

    static let all: [KeyDescription] = [
        groupWait.description, minimumInterval.description, repeatInterval.description, alarmDelay.description,
        heartbeatInterval.description,
    ]
}
