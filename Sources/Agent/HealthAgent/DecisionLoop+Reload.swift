internal import AgentAPI
internal import HealthModel
internal import HealthPolicy
internal import History
internal import LinuxAccess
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
        loss = nil
        var next = wanted
        // It still lies there, perhaps with a hold, and only a start reads it.
        if let damagedState, !damagedState.isWrittenOver {
            observeOnly(because: damagedState.reason)
            next.mode = .shadow
        }
        await adopt(next)
        await keep()
        logger.info("configuration reloaded", metadata: ["mode": "\(settings.mode.rawValue)"])
        for entry in overrideDocuments(at: time.now()) ?? [] where entry.mismatch != nil {
            logger.warning("override matches nothing", metadata: ["override": "\(entry.summary)"])
        }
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
    /// - Parameter lacksConfiguration: then every service has yet to be started on one.
    package func observeOnly(because reason: String, lacksConfiguration: Bool = false) {
        settings.mode = .shadow
        chosenMode = .shadow
        let verb = damagedState?.isWrittenOver == false ? "restart" : "reload"
        let order = lacksConfiguration ? "restart 'forewarn*'" : "\(verb) forewarnd"
        troubles["observe-only"] = "\(reason); this agent only observes (mode shadow) until systemctl \(order)"
    }

    /// - Parameter installation: asked at every step.
    package func watchInstallation(_ installation: Installation) {
        self.installation = installation
    }

    /// Two versions may weigh the same readings differently, and nobody has tried what they do to each other. So the mode is
    /// shadow for as long as there are two, on this node or in the pair; and while a group or the BMC's device is missing. A person's
    /// drain works as ever.
    func checkInstallation() async {
        let before = troubles["installation"]
        troubles["installation"] = flawOfInstallation
        guard (before == nil) != (troubles["installation"] == nil) else { return }
        var next = settings
        next.mode = chosenMode
        await adopt(next)
    }

    private var flawOfInstallation: String? {
        let until = "this agent only observes (mode shadow) until"
        if let flaw = installation?.flaw { return "\(flaw.what); \(until) \(flaw.until)" }
        if settings.needsBMC, case .missing(let sentence) = bmcAccess {
            return "\(sentence.dropLast(sentence.hasSuffix(".") ? 1 : 0)); \(until) the BMC is read"
        }
        // Our own name may still carry what the version before this one said.
        let other = statements.releases.filter { $0.key != localNode && $0.value != AgentVersion.text }.min(by: <)
        return other.map {
            "\($0.key) runs Forewarn \($0.value) and \(localNode) runs \(AgentVersion.text); \(until) both run the same"
        }
    }

    private func adopt(_ chosen: AgentSettings) async {
        let before = settings.mode
        var next = chosen
        chosenMode = chosen.mode
        if troubles["installation"] != nil { next.mode = .shadow }
        settings = next
        engine = DecisionEngine(configuration: next.decision, resuming: engine)
        if next.mode != before {
            // Nobody would follow them up, nor take them back, and the peer would wait for them.
            engine.forgetAnnouncement()
            nextValue = nil
            await noteMode()
        }
        recordedFor = nil
        // Together with the checkpoint, so that a replay switches between the same two reports.
        assessor.setOverrides(next.overrides)
        history?.setOverrides(next.overrides)
        beginChapter(isStart: false)
        signal.fire()
    }
}

/// Whether the BMC probe has got at its device since the daemon started.
///
/// One that is missing from the start cannot be told from a flaw of the installation. One that goes away under a running daemon,
/// or is there and does not answer, may be the first sign of a board that fails, and keeps no workload on it.
enum BMCAccess: Equatable {
    case untried
    /// With the probe's sentence.
    case missing(String)
    case reached

    mutating func received(_ report: ProbeReport) {
        guard report.probe == "bmc", self != .reached else { return }
        // The codes of docs/reference/probe-protocol.md.
        let codes: [String?] = ["no-device", "permission", "configuration"]
        if report.outcome.status == .failed, codes.contains(report.outcome.code) {
            self = .missing(Printable.clean(report.outcome.message ?? "The BMC cannot be opened", limit: 400))
        } else {
            self = .reached
        }
    }
}
