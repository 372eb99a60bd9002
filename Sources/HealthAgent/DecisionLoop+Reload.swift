internal import AgentAPI
internal import HealthModel
internal import HealthPolicy
internal import Logging

extension DecisionLoop {
    /// Goes on under other settings, with all that is known, and ends every trouble about the configuration. No step sees a part
    /// of both settings.
    package func switchOver(to wanted: AgentSettings) async {
        await turn.take()
        defer { turn.pass() }
        troubles["configuration"] = nil
        troubles["observe-only"] = nil
        // The person has heard of the loss, and what is kept from now on is whole.
        if damagedState?.isWrittenOver == true, troubles["state"] == nil { troubles["state-read"] = nil }
        var next = wanted
        // It still lies there, perhaps with a hold, and only a start reads it.
        if let damagedState, !damagedState.isWrittenOver {
            observeOnly(because: damagedState.reason)
            next.mode = .shadow
        }
        await adopt(next)
        logger.info("configuration reloaded", metadata: ["mode": "\(settings.mode.rawValue)"])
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
        guard let mode, mode != chosenMode, mode == .shadow || chosenMode == .act else { return false }
        var next = settings
        next.mode = mode
        await adopt(next)
        return true
    }

    /// Nothing is done, whatever the mode, until a person reloads the daemon; or restarts it, where its state lies unread.
    package func observeOnly(because reason: String) {
        settings.mode = .shadow
        chosenMode = .shadow
        let verb = damagedState?.isWrittenOver == false ? "restart" : "reload"
        troubles["observe-only"] =
            "\(reason); this agent only observes (mode shadow) until systemctl \(verb) forewarnd"
    }

    /// - Parameter isReplaced: asked at every step.
    package func watchProgram(_ isReplaced: @escaping @Sendable () -> Bool) {
        self.isReplaced = isReplaced
    }

    /// Two versions may weigh the same readings differently, and nobody has tried what they do to each other. So the mode is
    /// shadow for as long as there are two, on this node or in the pair; a person's drain works as ever.
    func compareVersions() async {
        let before = troubles["versions"]
        troubles["versions"] = otherVersion
        guard (before == nil) != (troubles["versions"] == nil) else { return }
        var next = settings
        next.mode = chosenMode
        await adopt(next)
    }

    private var otherVersion: String? {
        let until = "this agent only observes (mode shadow) until"
        if isReplaced() {
            return "Half an upgrade: forewarnd was replaced on the disk, and the old one still runs; \(until) "
                + "dpkg --configure --pending, or systemctl restart 'forewarn*'"
        }
        // Our own name may still carry what the version before this one said.
        for entry in statements.all where entry.node != localNode {
            guard case .statement(let word) = entry.reading, let release = word.release, release != AgentVersion.text
            else { continue }
            return
                "\(entry.node) runs Forewarn \(release) and \(localNode) runs \(AgentVersion.text); \(until) both run the same"
        }
        return nil
    }

    private func adopt(_ chosen: AgentSettings) async {
        let before = settings.mode
        var next = chosen
        chosenMode = chosen.mode
        if troubles["versions"] != nil { next.mode = .shadow }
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
