import HealthModel

@testable import PowerControl

/// A BMC, its cluster and the agent's options, all drawn from a seed, in virtual time. Every call draws again, so two
/// callers get the same responses only as long as they make the same requests.
final class GeneratedBMC: PowerTransport, PowerClock, ClusterWitness {
    struct Call: Equatable {
        enum Kind: Equatable {
            case open(budget: Duration), close, down, up, witness(String)
            case read(ChassisPowerState, isVerified: Bool), isStarting(Bool)
        }

        let kind: Kind
        var session: Int = 0
        var failure: PowerError.Code?
        var timeout: Duration = .zero
        let sentAt: Duration
        let answeredAt: Duration
    }

    private struct Random: RandomNumberGenerator {
        var state: UInt64

        /// SplitMix64.
        mutating func next() -> UInt64 {
            state &+= 0x9E37_79B9_7F4A_7C15
            let first: UInt64 = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
            let second: UInt64 = (first ^ first >> 27) &* 0x94D0_49BB_1331_11EB
            return second ^ second >> 31
        }
    }

    private(set) var timing: PowerTiming = PowerTiming()
    private(set) var pace: RequestPace?
    private(set) var calls: [Call] = []
    private(set) var elapsed: Duration = .zero
    private var random: Random
    private var sessions: Int = 0

    private var latencies: [Duration] = []
    /// In percent.
    private var (failures, wrongReadings, ignoredCommands): (Int, Int, Int) = (0, 0, 0)
    private var codes: [PowerError.Code] = []
    private var commandDelay: Duration = .zero
    private var starting: Range<Duration> = .zero ..< .zero
    private var interruptedAt: Duration?
    private var isOn: Bool = true
    private var change: (isOn: Bool, at: Duration)?

    init(seed: UInt64) {
        random = Random(state: seed)
        if chance(50) {
            timing = PowerTiming(.redfish)
            timing.cacheTime = time(0, 3000, 30_000)
            pace = RequestPace(clock: self)
        }
        if chance(40) { timing.powerTimeout = time(90, 500, 1000, 3000, 8000) }
        timing.powerWait = time(0, 0, 0, 300, 2000, 25_000)
        latencies = [time(0, 2, 2, 50, 450, 1500), time(2, 2, 100, 400, 3000, 6000)]
        (failures, wrongReadings, ignoredCommands) = (pick(0, 0, 5, 20, 50), pick(0, 0, 10, 40), pick(0, 0, 50, 100))
        codes = [.timeout, .busy, .bmcError, pick(.timeout, .usernameRejected, .notFound, .passwordRejected)]
        commandDelay = time(0, 0, 150, 1500, 5000)
        let start: Duration = time(0, 0, 10, 1000)
        starting = start..<start + time(0, 0, 0, 2000, 15_000, 3_600_000)
        if chance(10) { interruptedAt = .milliseconds(Int.random(in: 0..<4000, using: &random)) }
        isOn = chance(65)
    }

    func crossCheck() -> BMCCrossCheck? { chance(50) ? BMCCrossCheck(isDisproved: chance(15), witness: self) : nil }

    /// `pace` refers to this clock.
    func end() { pace = nil }

    private func chance(_ percent: Int) -> Bool { random.next() % 100 < percent }
    private func pick<Value>(_ values: Value...) -> Value { pick(from: values) }
    private func pick<Value>(from values: [Value]) -> Value { values[Int(random.next() % UInt64(values.count))] }
    private func time(_ milliseconds: Int...) -> Duration { .milliseconds(pick(from: milliseconds)) }

    // MARK: - Clock

    var isInterrupted: Bool { interruptedAt.map { elapsed >= $0 } ?? false }

    func now() -> MonotonicInstant { MonotonicInstant(nanoseconds: 0).advanced(by: elapsed) }

    func sleep(until instant: MonotonicInstant) {
        let end: Duration = elapsed + now().age(at: instant)
        elapsed = max(elapsed, min(end, interruptedAt ?? end))
    }

    // MARK: - Cluster

    func look() -> ClusterTestimony? {
        witnessed("look")
        return chance(80) ? ClusterTestimony(member: chance(80) ? "a" : nil, isDisproved: chance(5)) : nil
    }

    func answers(_ node: String) -> Bool {
        witnessed("answers")
        return chance(70)
    }

    func record(isDisproved: Bool) -> Bool {
        witnessed("record \(isDisproved)")
        return true
    }

    private func witnessed(_ question: String) {
        calls.append(Call(kind: .witness(question), sentAt: elapsed, answeredAt: elapsed))
    }

    // MARK: - BMC

    func openSession(budget: Duration) throws(PowerError) -> any PowerSession {
        let session: Session = Session(bmc: self, number: sessions + 1, budget: budget)
        try answer(.open(budget: budget), in: session)
        sessions += 1
        return session
    }

    private func answer(_ kind: Call.Kind, in session: Session) throws(PowerError) {
        let sentAt: Duration = elapsed
        let timeout: Duration = pace?.nextTimeout() ?? session.budget
        let latency: Duration = latencies[chance(85) ? 0 : 1]
        var code: PowerError.Code? = chance(failures) ? pick(from: codes) : nil
        if kind == .down || kind == .up, pace != nil, chance(25) { code = .commandRejected }
        // An IPMI call can overrun its budget a little.
        if latency > timeout + .milliseconds(pace == nil ? 300 : 0) { code = .timeout }
        if code == .timeout {
            elapsed += timeout
        } else if let pace {
            pace.time { elapsed += latency }
        } else {
            elapsed += latency
        }
        calls.append(
            Call(
                kind: kind, session: session.number, failure: code, timeout: timeout, sentAt: sentAt,
                answeredAt: elapsed))
        if let code { throw PowerError(code, device: "bmc-test", detail: "call \(calls.count)") }
    }

    private func read(isVerified: Bool, in session: Session) throws(PowerError) -> ChassisPowerState {
        if let change, change.at <= elapsed { (isOn, self.change) = (change.isOn, nil) }
        let state: ChassisPowerState = chance(wrongReadings) ? pick(.on, .off, .off, .unknown) : isOn ? .on : .off
        session.unknownPowerReason = state == .unknown && pace != nil ? "PowerState is PoweringOff" : nil
        // The first reading of a Redfish session can be the response to its login.
        session.readingSentAt = pace == nil ? nil : chance(20) ? pace?.lastSentAt : now()
        try answer(.read(state, isVerified: isVerified), in: session)
        return state
    }

    private func switchPower(on: Bool, in session: Session) throws(PowerError) {
        // A command can work although its response is lost.
        if !chance(ignoredCommands), change?.isOn != on { change = (on, elapsed + commandDelay) }
        try answer(on ? .up : .down, in: session)
    }

    private final class Session: PowerSession {
        let bmc: GeneratedBMC
        let number: Int
        let budget: Duration
        var unknownPowerReason: String?
        var readingSentAt: MonotonicInstant?
        var repeatsAfter: Duration { bmc.pace == nil ? .milliseconds(400) : .seconds(86_400) }

        init(bmc: GeneratedBMC, number: Int, budget: Duration) {
            (self.bmc, self.number, self.budget) = (bmc, number, budget)
        }

        func readIdentity() -> BMCIdentity { BMCIdentity(pin: .test) }

        func isStarting() throws(PowerError) -> Bool {
            guard bmc.pace == nil else { return false }
            let isStarting: Bool = bmc.starting.contains(bmc.elapsed)
            try bmc.answer(.isStarting(isStarting), in: self)
            return isStarting
        }

        func readPower() throws(PowerError) -> ChassisPowerState { try bmc.read(isVerified: true, in: self) }
        func readUnverifiedPower() throws(PowerError) -> ChassisPowerState { try bmc.read(isVerified: false, in: self) }
        func powerDown() throws(PowerError) { try bmc.switchPower(on: false, in: self) }
        func powerUp() throws(PowerError) { try bmc.switchPower(on: true, in: self) }

        func close() {
            bmc.calls.append(Call(kind: .close, session: number, sentAt: bmc.elapsed, answeredAt: bmc.elapsed))
        }
    }
}
