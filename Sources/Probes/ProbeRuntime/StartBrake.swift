internal import FoundationEssentials
internal import HealthModel
package import LinuxAccess

/// Back-off and breaker of a service under a systemd that has one wait for every restart (RestartSteps= came with 254, and
/// Debian 12 has 252): a service whose last lives were short waits before it touches a device.
///
/// A life is noted in a file while it lasts. One that a person ends, also while it waits, leaves no note, so that
/// `systemctl restart` begins at once. A note that cannot be kept costs the back-off and nothing else.
package struct StartBrake: Sendable {
    private struct Life: Codable {
        var began: MonotonicInstant
        var restart: ProbeRestart
    }

    private let directory: String?
    private let clock: any ProbeClock
    private let notifier: ServiceNotifier

    /// - Parameter directory: kept across restarts and not across boots; nil: somebody else supervises.
    package init(
        directory: String? = Environment.value("RUNTIME_DIRECTORY"), clock: any ProbeClock = RealProbeClock(),
        notifier: ServiceNotifier = ServiceNotifier()
    ) {
        self.directory = directory
        self.clock = clock
        self.notifier = notifier
    }

    /// Runs a service when its wait is over.
    /// - Parameter service: returns when it was asked to end, and throws where it failed.
    package func run(_ service: () async throws -> Void) async rethrows {
        guard let path = directory.map({ "\($0)/life" }) else { return try await service() }
        var restart = ProbeRestart()
        if let bytes = try? PrivateFile.read(path, limit: 4096),
            let last = try? JSONDecoder().decode(Life.self, from: Data(bytes))
        {
            note(nil, at: path)
            restart = last.restart
            let pause = restart.ended(after: last.began.age(at: clock.now()))
            await wait(pause, after: restart.shortLives)
        }
        note(Life(began: clock.now(), restart: restart), at: path)
        try await service()
        note(nil, at: path)
    }

    private func note(_ life: Life?, at path: String) {
        do {
            try PrivateFile.replace(path, with: Array(try JSONEncoder().encode(life)))
        } catch {
            StandardError.log("\(error) Until then the wait between restarts does not grow.")
        }
    }

    private func wait(_ pause: Duration, after failures: Int) async {
        guard failures > 0 else { return }
        let sentence =
            "failure \(failures) in a row: waiting \(DurationText.words(pause)); see the journal for the cause; systemctl restart skips the wait"
        StandardError.log(sentence)
        notifier.status(sentence)
        let end = clock.now().advanced(by: pause)
        while clock.now() < end, !Task.isCancelled {
            notifier.watchdog()
            await clock.sleep(until: min(end, clock.now().advanced(by: notifier.watchdogPeriod ?? pause)))
        }
        notifier.status("")
    }
}
