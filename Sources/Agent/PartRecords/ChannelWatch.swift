package import AgentAPI
package import HealthModel

/// What the daemon knows of `forewarn-monitor` and its channels.
package struct ChannelWatch: Sendable {
    private var channels: [NotificationsDocument.Channel]
    private var heardAt: MonotonicInstant
    private var wasHeard: Bool = false

    /// - Parameter names: the configured channels, until the monitor reports its own.
    package init(names: [String], at now: MonotonicInstant) {
        channels = names.map { NotificationsDocument.Channel(name: $0, failures: 0, queued: 0, error: nil) }
        heardAt = now
    }

    package mutating func received(_ channels: [NotificationsDocument.Channel], at now: MonotonicInstant) {
        (self.channels, heardAt, wasHeard) = (channels, now, true)
    }

    /// Without the mutes.
    package func document(at now: MonotonicInstant) -> NotificationsDocument {
        NotificationsDocument(
            monitorRunning: heardAt.age(at: now) > NotificationsDocument.reportPatience ? false : wasHeard ? true : nil,
            channels: channels,
            mute: nil)
    }
}
