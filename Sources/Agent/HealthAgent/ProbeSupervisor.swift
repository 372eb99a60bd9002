internal import AgentCore
internal import HealthModel
internal import LinuxAccess
internal import Logging
internal import ServiceLifecycle

/// `forewarnd --with-probes`: starts the probe services itself, as its own user, and starts each again that ends. For a try
/// by hand and for machines without systemd; installed, each probe is a unit with a user of its own.
///
/// Extensions are started only by root, who can give them their own user: a program of somebody else's with the daemon's could
/// say anything as a sense of ours, and use the actuator.
///
/// A service of which nothing at all has come between two looks, though something is overdue, is ended, and so started again.
struct ProbeSupervisor: Service {
    /// Between two looks: twice the longest schedule that is shipped, that of the drives.
    static let look = Duration.seconds(600)
    static let services: [ProbeAuthority] = [.bmc, .disk, .host]

    /// Who may report what: as configured, and besides what the supervised services report, as this user.
    static func authorities(
        _ configured: [UInt32: Set<ProbeAuthority>], own user: UInt32
    ) -> [UInt32: Set<ProbeAuthority>] {
        configured.merging([user: Set(services)]) { $0.union($1) }
    }

    /// What it does to the world; a test puts its own in place.
    struct World: Sendable {
        /// Runs a probe to its end; one sentence says how it ended.
        var run: @Sendable (_ probe: String) async -> String
        var now: @Sendable () -> MonotonicInstant
        /// Throws when cancelled.
        var pause: @Sendable (Duration) async throws -> Void

        /// Whether extensions can be given their own user.
        var runsExtensions = false

        /// - Parameter extensionUser: nil where there is none, or nobody may become it.
        static func real(program: String, configuration: String, extensionUser: (id: UInt32, group: UInt32)?) -> World {
            World(
                run: { probe in
                    var words = [program, probe, "--config", configuration]
                    if probe == ProbeAuthority.extensions.rawValue, let (id, group) = extensionUser {
                        // setpriv(1) is of util-linux, which every Debian has.
                        words =
                            [
                                "/usr/bin/setpriv", "--reuid=\(id)", "--regid=\(group)", "--clear-groups",
                                "--no-new-privs",
                                "--inh-caps=-all", "--bounding-set=-all",
                            ] + words
                    }
                    let (end, complaint) = await ChildProcess.serve(words[0], Array(words.dropFirst()))
                    let said = complaint.isEmpty ? "" : ": \(complaint)"
                    return switch end {
                    case .exited(let code, _): "exit code \(code)\(said)"
                    case .signalled(let signal): "signal \(signal)\(said)"
                    case .overlong: "it exceeded the output limit\(said)"
                    case .notStarted(let why): why
                    case .silent(let isStuck): isStuck ? "it cannot be ended\(said)" : "it was ended\(said)"
                    }
                }, now: MonotonicClock.now, pause: { try await Task.sleep(for: $0) },
                runsExtensions: extensionUser != nil)
        }
    }

    let loop: AgentRuntime
    let world: World

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                for service in Self.services + (world.runsExtensions ? [.extensions] : []) {
                    group.addTask { await supervise(service.rawValue) }
                }
            }
        }
    }

    func supervise(_ probe: String) async {
        var restart = ProbeRestart()
        while !Task.isCancelled {
            let began = world.now()
            let watch = Task {
                try await world.pause(ProbeRestart.sound)
                await loop.setAlarm(.probeKeepsExiting, subject: probe, nil)
            }
            let ending = await runWhileItSpeaks(probe)
            watch.cancel()
            guard !Task.isCancelled else { return }
            let wait = restart.ended(after: began.age(at: world.now()))
            loop.logger.warning(
                "probe ended", metadata: ["probe": "\(probe)", "how": "\(ending)", "again-in": "\(wait)"])
            if restart.isBroken {
                await loop.setAlarm(
                    .probeKeepsExiting, subject: probe,
                    "forewarn-probe \(probe) has ended \(restart.shortLives) times in a row (\(ending)) and is started only every "
                        + "\(ProbeRestart.pause.wholeMilliseconds / 60_000) minutes; run it manually to see why: forewarn-probe "
                        + "\(probe) --once --pretty")
            }
            try? await world.pause(wait)
        }
    }

    private func statuses(of service: String) async -> [SenseStatus] {
        await loop.read { $0.assessor.assess(at: $1).senses }
            .filter { ProbeAuthority(rawValue: service)?.mayName($0.probe) == true }
    }

    /// - Returns: how it ended.
    private func runWhileItSpeaks(_ probe: String) async -> String {
        let life = Task { await world.run(probe) }
        let deadline = Task {
            var before = await statuses(of: probe)
            while true {
                try await world.pause(Self.look)
                let senses = await statuses(of: probe)
                // Stale is also one that reports in time and only in part.
                if senses.map(\.observedAt) == before.map(\.observedAt),
                    let sense = senses.first(where: { [.stale, .never].contains($0.freshness) })
                {
                    life.cancel()
                    return sense.probe
                }
                before = senses
            }
        }
        let ending = await withTaskCancellationHandler {
            await life.value
        } onCancel: {
            life.cancel()
        }
        deadline.cancel()
        guard let sense = try? await deadline.value else { return ending }
        return "\(ending), because \(sense) reported no more"
    }
}
