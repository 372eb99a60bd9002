package import AgentConfiguration
internal import AgentCore
internal import HealthModel
internal import ServiceLifecycle
internal import UnixSignals

/// Knows the configuration that the daemon runs on, and reads the file anew at SIGHUP.
///
/// What only the decisions read is switched as a whole, at once. The rest is built into sockets, files,
/// the past of the findings and other processes: a file that changes any of that takes a restart, and an alarm says so.
package actor ConfigurationKeeper: Service {
    private let loop: AgentRuntime
    private let path: String
    private let directory: String?
    private let probation: Probation
    private var running: Configuration

    /// - Parameter directory: of the copy that `AcceptedConfiguration` keeps.
    package init(loop: AgentRuntime, running: Configuration, path: String, directory: String?, probation: Probation) {
        self.loop = loop
        self.running = running
        self.path = path
        self.directory = directory
        self.probation = probation
    }

    package var summary: ConfigurationSummary { ConfigurationSummary(running) }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            for await _ in await UnixSignalsSequence(trapping: .sighup) { await self.reload() }
        }
    }

    package func reload() async {
        let wanted: Configuration
        do {
            wanted = try AcceptedConfiguration.accept(path: path, directory: directory)
        } catch {
            await loop.setAlarm(
                .configurationRefused,
                "\(path) is refused (\(error.inShort)), so the previous configuration stays active. Correct the file and run "
                    + "systemctl reload forewarnd")
            return
        }
        let waiting = running.deciding(as: wanted).parts(differingFrom: wanted)
        guard waiting.isEmpty else {
            let trouble =
                "\(path) was not applied, except for a less active mode: a restart is needed for the changes in "
                + "\(waiting.joined(separator: ", ")); run systemctl restart 'forewarn*'"
            await loop.setAlarm(.configurationRefused, trouble)
            let mode: AgentMode = AgentSettings(wanted).mode
            await loop.send(.modeLowered(mode))
            if await loop.read({ machine, _ in machine.settings.mode }) == mode {
                running.policy.mode = wanted.policy.mode
            }
            return
        }
        running = wanted
        probation.end()
        await loop.send(.reloaded(AgentSettings(wanted)))
    }
}

extension Configuration {
    /// With the keys of `other` that a reload can switch.
    fileprivate func deciding(as other: Configuration) -> Configuration {
        var result = self
        result.policy.mode = other.policy.mode
        result.policy.moveInterval = other.policy.moveInterval
        result.policy.movesPerDay = other.policy.movesPerDay
        result.policy.scoreMargin = other.policy.scoreMargin
        result.policy.recovery = other.policy.recovery
        result.policy.recoveryDwell = other.policy.recoveryDwell
        result.policy.recoveryDwellLimit = other.policy.recoveryDwellLimit
        result.policy.environmentPlan = other.policy.environmentPlan
        result.policy.environmentDelay = other.policy.environmentDelay
        result.policy.acknowledged = other.policy.acknowledged
        result.policy.restartsAfterCrash = other.policy.restartsAfterCrash
        result.overrides = other.overrides
        return result
    }

    fileprivate func parts(differingFrom other: Configuration) -> [String] {
        [
            ("[node]", node == other.node), ("[bmc]", bmc == other.bmc),
            ("the probe sections", senses == other.senses),
            ("the readings, groups and link_debounce of [policy]", policy == other.policy),
            ("[cluster]", cluster == other.cluster),
            ("[paths]", paths == other.paths), ("[access]", access == other.access),
        ].filter { !$0.1 }.map(\.0)
    }
}
