internal import HealthModel
internal import LinuxAccess
internal import Synchronization

/// Waits for a `FencingTurn` at a real BMC.
struct TurnWait {
    private static let hintPath: String = "/run/forewarn/" + FencingHint.fileName

    let headStart: HeadStart
    let delay: Duration
    let timing: PowerTiming
    let target: BMCTarget
    let device: String
    /// Its "off" does not end the wait, or the next fencing level would start out of turn.
    let isDisproved: Bool
    let report: FenceReport
    private let clock: SystemPowerClock = SystemPowerClock()

    /// Returns when the power-off may be sent.
    /// - Throws: if the BMC stays silent, or the agent is interrupted.
    func run() throws(PowerError) {
        let hint: FencingHint? = (try? PrivateFile.read(Self.hintPath, limit: 4096)).flatMap {
            FencingHint(line: String(decoding: $0, as: UTF8.self), at: clock.now())
        }
        var turn: FencingTurn = FencingTurn(
            headStart, delay: delay, patience: timing.patience, hint: hint,
            isPeerSilent: { NeighbourProbe.isSilent($0, note: report.step) }, now: clock.now)
        let standing: String =
            hint.map {
                $0.isPlanned
                    ? "planned power-off"
                    : $0.standing == .behind
                        ? "this node is not ready to take over" : "this node is \($0.standing.rawValue)"
            }
            ?? "no hint from forewarnd"
        let words: String =
            "Waiting \(turn.wait.wholeMilliseconds) ms from contact with the BMC \(device) (\(standing))"
        report.step(words)
        report.log(words)
        let watch: PowerWatch = PowerWatch(target: target, timing: timing)
        defer { watch.stop() }
        let started: MonotonicInstant = clock.now()
        let silence: Duration = timing.silence
        while true {
            let askedAt: MonotonicInstant = clock.now()
            let timeout: Duration = turn.timeout(at: askedAt, silence: silence)
            if target.contact.answers(host: target.host, port: target.port, within: timeout) == true {
                let due: MonotonicInstant = turn.answered(at: clock.now())
                guard clock.now() < due else { return }
                if !isDisproved { watch.start() }
                let next: MonotonicInstant = min(due, clock.now().advanced(by: FencingTurn.pollInterval))
                while clock.now() < next, !clock.isInterrupted {
                    guard !watch.isOff else { return report.step("the power is off already, so the wait ends") }
                    clock.sleep(until: min(next, clock.now().advanced(by: .milliseconds(50))))
                }
            } else {
                // A name that cannot be looked up fails at once.
                clock.sleep(until: askedAt.advanced(by: min(timeout, FencingTurn.pollInterval)))
                try clock.endIfInterrupted(device)
                report.step("the BMC is silent, so the count pauses")
                guard turn.missed(at: clock.now()) else {
                    throw target.silence(
                        device, "no lasting contact within \(started.age(at: clock.now()).wholeMilliseconds) ms")
                }
            }
            try clock.endIfInterrupted(device)
        }
    }
}

/// Reads the power on a thread of its own, because a slow login must not delay the count. It switches nothing, and its "off"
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
