import HealthModel
import Testing

@testable import PowerControl

/// I4 for every sequence of events up to a length. The events do not obey the machine: a reading may come too early, or in
/// the old session.
@Suite struct PowerOffMachineTests {
    struct Options: Hashable, Sendable {
        var isCached: Bool = false
        var isToBeCut: Bool = false
        var isDisproved: Bool = false
    }

    /// An error in the machine, made by hiding a fact from it.
    enum PlantedError: CaseIterable, Sendable {
        case ignoresSessions, ignoresThePause, takesUnknownForOff, ignoresAStart, ignoresRepeats, ignoresTheDeadline
        case ignoresFailures, ignoresTheCache, ignoresARefutation, ignoresADisproof
    }

    private typealias Reading = PowerOffMachine.Reading

    /// What the BMC really did, kept without any code of the machine.
    private struct Facts: Hashable {
        var now: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
        var session: Int = 0
        var last: Reading?
        /// The readings of "off" since the last other state, failure or start.
        var offs: [Reading] = []
        var isStartAnswered: Bool = false
        var startedWhileOn: Bool = false
        var hasReadOn: Bool = false
        var acceptedAt: MonotonicInstant?
        /// Accepted or rejected, and nothing failed since.
        var isCommandAnswered: Bool = false
        /// Accepted or rejected at any time, or sent to a chassis that read on.
        var isOrdered: Bool = false

        mutating func saw(_ event: PowerOffMachine.Event, after request: PowerOffMachine.Request) {
            switch event {
            case .reading(let reading):
                (now, session, last, isStartAnswered) = (reading.receivedAt, reading.session, reading, false)
                offs = reading.state == .off ? offs + [reading] : []
                hasReadOn = hasReadOn || reading.state == .on
            case .isStarting(let isStarting):
                isStartAnswered = true
                if last?.state == .on { startedWhileOn = isStarting } else if isStarting { offs = [] }
            case .accepted:
                (acceptedAt, isCommandAnswered, isOrdered) = (now, true, true)
            case .failure where request == .askIfStarting && last?.state == .on:
                startedWhileOn = false
            case .failure(let error):
                offs = []
                isCommandAnswered = error.code == .commandRejected
                isOrdered = isOrdered || isCommandAnswered || request == .cut && last?.state == .on
                if error.code != .busy, error.code != .commandRejected { startedWhileOn = false }
            case .connected, .deadline: break
            }
        }

        /// Why "off" must not be reported now.
        func objection(_ options: Options) -> String? {
            guard let second: Reading = offs.last, second == last else { return "the last reading is not off" }
            let firsts: [Reading] = offs.dropLast().filter {
                $0.session != second.session && $0.receivedAt.age(at: second.sentAt) >= .milliseconds(100)
            }
            guard let first: Reading = firsts.last else { return "no off in another session, 100 ms earlier" }
            if !isOrdered { return "the BMC has answered no command" }
            if !isStartAnswered, !startedWhileOn { return "it may be starting" }
            if second.mayHideAnother, offs.count < 4 { return "a repeated request may hide an on" }
            if options.isCached, !isCommandAnswered || offs[0].sentAt.age(at: first.sentAt) < .seconds(1) {
                return "it may be cached"
            }
            if options.isToBeCut, acceptedAt.map({ $0.age(at: first.sentAt) < .seconds(6) }) ?? true {
                return "a refuted off needs a command, and time for it"
            }
            return options.isDisproved && !hasReadOn ? "the BMC is disproved" : nil
        }
    }

    private struct State: Hashable {
        var machine: PowerOffMachine
        var request: PowerOffMachine.Request = .connect(after: .none)
        var facts: Facts = Facts()
    }

    /// Breadth first. Sequences that lead to the same state are continued once.
    private struct Search {
        let options: Options
        var planted: PlantedError?
        private(set) var confirmations: Int = 0
        private(set) var violation: String?

        private static func failure(_ code: PowerError.Code) -> PowerOffMachine.Event {
            .failure(PowerError(code, device: "bmc-test"))
        }

        /// - Parameter length: in readings and failed logins. Each reading brings up to three more events.
        mutating func run(length: Int) {
            var timing: PowerTiming = PowerTiming()
            timing.cacheTime = options.isCached && planted != .ignoresTheCache ? .seconds(6) : nil
            let machine: PowerOffMachine = PowerOffMachine(
                device: "bmc-test", timing: timing, isToBeCut: options.isToBeCut && planted != .ignoresARefutation,
                isDisproved: options.isDisproved && planted != .ignoresADisproof, startedAt: Facts().now)
            var states: Set<State> = [State(machine: machine)]
            for round in 1...length where violation == nil {
                var next: Set<State>? = round < length ? [] : nil
                for state in states { expand(state, into: &next) }
                states = next ?? []
            }
        }

        private func events(after state: State) -> [PowerOffMachine.Event] {
            func reading(_ power: ChassisPowerState, _ delay: Int, isNew: Bool = false, isRepeated: Bool = false)
                -> PowerOffMachine.Event
            {
                let at: MonotonicInstant = state.facts.now.advanced(by: .milliseconds(delay))
                return .reading(
                    Reading(
                        state: power, sentAt: at, receivedAt: at, session: state.facts.session + (isNew ? 1 : 0),
                        mayHideAnother: isRepeated))
            }
            return switch state.request {
            case .connect: [.connected, Self.failure(.timeout), .deadline]
            case .read:
                [
                    reading(.on, 0), reading(.unknown, 100, isNew: true), reading(.off, 99, isNew: true),
                    reading(.off, 100), reading(.off, 100, isNew: true),
                    reading(.off, 100, isNew: true, isRepeated: true), reading(.off, 6000, isNew: true),
                    Self.failure(.busy),
                ]
            case .askIfStarting: [.isStarting(false), .isStarting(true), Self.failure(.timeout)]
            case .cut: [.accepted, Self.failure(.commandRejected), Self.failure(.timeout)]
            }
        }

        private mutating func expand(_ before: State, into next: inout Set<State>?) {
            for event in events(after: before) {
                var state: State = before
                state.facts.saw(event, after: before.request)
                // A refuted BMC is not read for 6 s after a command; without this wait no sequence would get further.
                if case .connected = event, options.isToBeCut, let accepted = state.facts.acceptedAt,
                    case .connect(.until(let instant, _)) = before.request, accepted.age(at: instant) >= .seconds(6)
                {
                    state.facts.now = max(state.facts.now, accepted.advanced(by: .seconds(6)))
                }
                let now: MonotonicInstant = state.facts.now
                let inTime: PowerTime = PowerTime(now: now, deadline: now)
                if planted == .ignoresFailures, case .failure = event, case .connect = before.request {
                    next?.insert(state)
                    continue
                }
                switch state.machine.handle(distorted(event), at: inTime) {
                case .failed: break
                case .confirmed:
                    confirmations += 1
                    var late: PowerOffMachine = before.machine
                    let past: PowerTime = PowerTime(now: now, deadline: now.advanced(by: .nanoseconds(-1)))
                    var objection: String? = state.facts.objection(options)
                    if case .confirmed = late.handle(
                        distorted(event), at: planted == .ignoresTheDeadline ? inTime : past)
                    {
                        objection = "it is too late"
                    }
                    if let objection, violation == nil { violation = "\(objection): \(state.facts)" }
                case .request(let request):
                    state.request = request
                    if case .connect = request { next?.insert(state) } else { expand(state, into: &next) }
                }
            }
        }

        private func distorted(_ event: PowerOffMachine.Event) -> PowerOffMachine.Event {
            if planted == .ignoresAStart, case .isStarting = event { return .isStarting(false) }
            guard case .reading(var reading) = event else { return event }
            switch planted {
            case .ignoresSessions: reading.session = Int(reading.sentAt.nanoseconds)
            case .ignoresThePause: reading.sentAt = reading.sentAt.advanced(by: .milliseconds(1))
            case .takesUnknownForOff where reading.state == .unknown: reading.state = .off
            case .ignoresRepeats: reading.mayHideAnother = false
            default: break
            }
            return .reading(reading)
        }
    }

    private static let everyOption: [Options] = [
        Options(), Options(isCached: true), Options(isToBeCut: true), Options(isDisproved: true),
        Options(isCached: true, isToBeCut: true), Options(isCached: true, isDisproved: true),
    ]

    private func check(_ options: Options, length: Int) {
        var search: Search = Search(options: options)
        search.run(length: length)
        #expect(search.violation == nil)
        #expect(search.confirmations > 0)
    }

    @Test(arguments: everyOption) func i4HoldsForEverySequence(options: Options) { check(options, length: 4) }

    @Test(arguments: everyOption) func i4HoldsForEverySequenceInFull(options: Options) { check(options, length: 5) }

    @Test(arguments: PlantedError.allCases) func aPlantedErrorIsFound(error: PlantedError) {
        let options: Options = Options(
            isCached: error == .ignoresTheCache, isToBeCut: error == .ignoresARefutation,
            isDisproved: error == .ignoresADisproof)
        var search: Search = Search(options: options, planted: error)
        search.run(length: 4)
        #expect(search.violation != nil)
    }

    @Test func aResponseWithoutARequestEndsThePowerOff() {
        let now: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
        let reading: Reading = Reading(state: .off, sentAt: now, receivedAt: now, session: 1)
        for event: PowerOffMachine.Event in [.reading(reading), .isStarting(false), .accepted] {
            var machine: PowerOffMachine = PowerOffMachine(
                device: "bmc-test", timing: PowerTiming(), isToBeCut: false, isDisproved: false, startedAt: now)
            guard case .failed = machine.handle(event, at: PowerTime(now: now, deadline: now)) else {
                Issue.record("\(event) was taken")
                continue
            }
        }
    }

    /// The machine with its loop: what reached the BMC, and when.
    @Test func i4HoldsOnGeneratedBMCs() throws {
        var confirmations: Int = 0
        for seed in 0..<UInt64(1000) {
            let bmc: GeneratedBMC = GeneratedBMC(seed: seed)
            defer { bmc.end() }
            let controller: PowerController = PowerController(
                device: "bmc-test", transport: bmc, clock: bmc, timing: bmc.timing)
            let isOff: Bool = failure { try controller.off() } == nil
            let opened: Int = bmc.calls.count { if case .open = $0.kind { $0.failure == nil } else { false } }
            try #require(opened == bmc.calls.count { $0.kind == .close }, "seed \(seed)")
            try #require(bmc.elapsed <= bmc.timing.longestOff + bmc.timing.loginTimeout * 3, "seed \(seed)")
            guard isOff else { continue }
            confirmations += 1
            let offs: [GeneratedBMC.Call] = bmc.calls.reversed().prefix { call in
                if case .read(let state, _) = call.kind, state != .off { false } else { call.failure == nil }
            }.filter { $0.kind == .read(.off, isVerified: true) }
            let second: GeneratedBMC.Call = try #require(offs.first, "seed \(seed)")
            try #require(
                offs.contains { $0.session < second.session && second.sentAt - $0.answeredAt >= .milliseconds(100) },
                "seed \(seed)")
        }
        #expect((300...900).contains(confirmations))
    }
}
