internal import HealthPolicy
internal import Logging

extension DecisionLoop {
    /// Goes on under other settings, with all that is known, and ends every trouble about the configuration. No step sees a part
    /// of both settings.
    package func switchOver(to next: AgentSettings) async {
        await turn.take()
        defer { turn.pass() }
        troubles["configuration"] = nil
        troubles["observe-only"] = nil
        await adopt(next)
        logger.info("configuration reloaded", metadata: ["mode": "\(next.mode.rawValue)"])
    }

    /// The settings stand, and an alarm says why.
    /// - Parameter mode: is taken all the same if it does less: who wants the moves to stop is never made to wait.
    /// - Returns: whether it was taken.
    @discardableResult
    func refuseReload(_ trouble: String, but mode: AgentSettings.Mode? = nil) async -> Bool {
        await turn.take()
        defer { turn.pass() }
        troubles["configuration"] = trouble
        signal.fire()
        guard let mode, mode != settings.mode, mode == .shadow || settings.mode == .act else { return false }
        var next = settings
        next.mode = mode
        await adopt(next)
        return true
    }

    /// Before the first turn: nothing is done, whatever the mode, until a person reloads the daemon.
    package func observeOnly(because reason: String) {
        settings.mode = .shadow
        troubles["observe-only"] =
            "\(reason); this agent only observes (mode shadow) until systemctl reload forewarnd"
    }

    private func adopt(_ next: AgentSettings) async {
        let before = settings.mode
        settings = next
        engine = DecisionEngine(configuration: next.decision, resuming: engine)
        if next.mode != before {
            // Nobody would follow them up, nor take them back, and the peer would wait for them.
            engine.forgetAnnouncement()
            nextValue = nil
            await noteMode()
        }
        recordedFor = nil
        beginChapter(isStart: false)
        signal.fire()
    }
}
