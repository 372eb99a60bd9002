internal import HealthModel
internal import LinuxAccess
internal import Synchronization

/// Waits for a `FencingTurn` at a real BMC.
struct TurnWait {
    private static let hintPath: String = "/run/forewarn/" + FencingHint.fileName

    let schedule: TurnSchedule
    let timing: PowerTiming
    let target: BMCTarget
    let device: String
    /// Its "off" does not end the wait, or the next fencing level would start out of turn.
    let isDisproved: Bool
    let report: FenceReport
    private let clock: SystemPowerClock = SystemPowerClock()

    /// Returns when the power-off may be sent.
    /// - Throws: if the BMC stays silent, the request is withdrawn, or the agent is interrupted.
    func run() throws(PowerError) {
        let hint: FencingHint? = (try? PrivateFile.read(Self.hintPath, limit: 4096)).flatMap {
            FencingHint(line: String(decoding: $0, as: UTF8.self), at: clock.now())
        }
        let first: PeerMembership? = PeerMembership.read()
        let started: MonotonicInstant = clock.now()
        var turn: FencingTurn = FencingTurn(
            schedule, hint: hint, membership: first, earlier: TurnFiles.memory(), at: started)
        tell("Waiting for this node's turn at the BMC \(device) (\(Self.standing(hint)))")
        let questions: FencingTurn.Questions = FencingTurn.Questions(
            presence: { NeighbourProbe.ask($0, note: report.step) },
            isWantedByOthers: { ClusterTool().hasForeignRequest }, now: clock.now)
        let watch: PowerWatch = PowerWatch(target: target, timing: timing)
        defer { watch.stop() }
        while true {
            let askedAt: MonotonicInstant = clock.now()
            let isAnswered: Bool =
                target.contact.answers(host: target.host, port: target.port, within: turn.timeout(at: askedAt)) == true
            try clock.endIfInterrupted(device)
            let step: FencingTurn.Step = turn.step(
                askedAt: askedAt, isAnswered: isAnswered, membership: PeerMembership.read(), questions)
            if first != nil {
                TurnFiles.store(step == .withdraw ? turn.memory.withdrawn(at: clock.now()) : turn.memory)
            }
            let waited: Int64 = started.age(at: clock.now()).wholeMilliseconds
            switch step {
            case .powerOff:
                return tell("The turn has come after \(waited) ms")
            case .giveUp:
                throw target.silence(device, "no lasting contact within \(waited) ms")
            case .withdraw:
                TurnFiles.recordOutage(lasting: turn.memory.cutAt.age(at: clock.now()))
                throw PowerError(.withdrawn, device: device)
            case .wait(let next):
                if !isAnswered { report.step("the BMC is silent") } else if !isDisproved { watch.start() }
                repeat {
                    guard !watch.isOff else { return report.step("the power is off already, so the wait ends") }
                    clock.sleep(until: min(next, clock.now().advanced(by: .milliseconds(50))))
                } while clock.now() < next && !clock.isInterrupted
            }
        }
    }

    /// For a monitor. Fencing requests queue behind it, so it gives way once the membership changes.
    /// - Returns: whether the BMC answers; false if the monitor has given way.
    func awaitContact() throws(PowerError) -> Bool {
        let limit: Duration = timing.contactTimeout ?? timing.loginTimeout
        var hasChanged: Bool = false
        let isAnswered: Bool? = target.contact.answers(host: target.host, port: target.port, within: limit) {
            hasChanged =
                PeerMembership.read().map { $0.isDated && $0.changedAt.age(at: clock.now()) < FencingTurn.returnTime }
                == true
            return hasChanged
        }
        guard isAnswered == false else { return true }
        guard hasChanged else { throw target.silence(device, "silent for \(limit.wholeMilliseconds) ms") }
        tell("The BMC \(device) is silent, and was not tested further: the cluster's membership has just changed")
        return false
    }

    private static func standing(_ hint: FencingHint?) -> String {
        guard let hint else { return "no hint from forewarnd" }
        return hint.standing == .behind
            ? "this node is not ready to take over" : "this node is \(hint.standing.rawValue)"
    }

    private func tell(_ words: String) {
        report.step(words)
        report.log(words)
    }
}

/// Reads the power on a thread of its own, because a slow login must not delay the turn. It switches nothing, and its "off"
/// only ends the wait: `PowerController.off` still has to confirm it.
private final class PowerWatch: Sendable {
    private enum State {
        case idle, running, off, stopped
    }

    private static let interval: Duration = .seconds(2)

    private let target: BMCTarget
    private let timing: PowerTiming
    private let state: Mutex<State> = Mutex(.idle)

    init(target: BMCTarget, timing: PowerTiming) { (self.target, self.timing) = (target, timing) }

    var isOff: Bool { state.withLock { $0 == .off } }

    func stop() { state.withLock { $0 = .stopped } }

    func start() {
        guard state.withLock({ $0 == .idle }) else { return }
        state.withLock { $0 = .running }
        Interruption.held { DetachedThread.start { self.watch() } }
    }

    private func watch() {
        let clock: SystemPowerClock = SystemPowerClock()
        let controller: PowerController = PowerController(
            device: target.address, transport: target.transport(), clock: clock, timing: timing)
        var wasOff: Bool = false
        while state.withLock({ $0 == .running }), !clock.isInterrupted {
            let isOff: Bool
            do { isOff = try controller.status() == .off } catch {
                // Repeating a wrong password could lock the account.
                guard error.isTransient || error.code == .notConfirmed else { return }
                isOff = false
            }
            if isOff, wasOff { return state.withLock { $0 = .off } }
            wasOff = isOff
            clock.sleep(until: clock.now().advanced(by: isOff ? PowerConfirmation.pause : Self.interval))
        }
    }
}
