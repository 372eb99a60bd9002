internal import FoundationEssentials
package import HealthModel
package import Logging
internal import Synchronization

/// Answers one request at a time; several may run side by side. Never throws: every failure is a reply.
package struct ActuatorService: Sendable {
    private let reader: ClusterReader
    private let simulator: PlacementSimulator
    private let statements: StatementWriter
    private let events: EventExchange
    private let health: HealthPublisher
    private let preferences: PreferenceWriter
    private let clock: ActuatorClock
    private let standby: StandbyKeeper
    private let fencing: PeerFencing
    private let powerOn: PeerStarter
    private let workload: WorkloadStop
    private let tester: FencingTester
    private let guestBan: GuestBan
    private let migrations: MigrationRetry
    private let watches: NodeWatches?
    private let logger: Logger
    private let failures = Failures()

    /// How each verb has failed last, until it succeeds.
    private final class Failures: Sendable {
        let codes = Mutex<[String: String]>([:])
    }

    package init(
        runner: any CommandRunner, clock: ActuatorClock, ledger: FencingLedger, fenceTimeoutSeconds: Int,
        logger: Logger,
        watches: NodeWatches? = nil, addresses: (@Sendable () -> [String])? = nil
    ) {
        self.watches = watches
        let guests: GuestWatch? = watches?.guests
        reader = ClusterReader(runner: runner, now: clock.now, watches: watches)
        guestBan = GuestBan(runner: runner, clock: clock)
        migrations = MigrationRetry(runner: runner, reader: reader, clock: clock) {
            await guests?.hasArrived($0, on: $1) ?? false
        }
        self.clock = clock
        preferences = PreferenceWriter(runner: runner)
        simulator = PlacementSimulator(runner: runner, now: clock.now, preferences: preferences) {
            await guests?.memory(from: $0) ?? GuestMemory()
        }
        statements = StatementWriter(runner: runner, reader: reader, clock: clock, addresses: addresses)
        events = EventExchange(runner: runner, reader: reader)
        health = HealthPublisher(
            runner: runner, reader: reader, clock: clock, preferences: preferences,
            attrdLife: { AttrdMemory.socket() })
        standby = StandbyKeeper(runner: runner, clock: clock)
        fencing = PeerFencing(
            runner: runner, reader: reader, ledger: ledger, clock: clock, timeoutSeconds: fenceTimeoutSeconds,
            challenge: { await watches?.hangs?.exchange.confirms($0, on: $1) ?? false })
        powerOn = PeerStarter(
            runner: runner, reader: reader, ledger: ledger, clock: clock, timeoutSeconds: fenceTimeoutSeconds)
        workload = WorkloadStop(runner: runner, clock: clock)
        tester = FencingTester(runner: runner, clock: clock, timeoutSeconds: min(fenceTimeoutSeconds, 30))
        self.logger = logger
    }

    /// The reply to one line, as one line without its newline.
    package func reply(to line: [UInt8]) async -> [UInt8] {
        let reply: ActuatorReply
        do {
            let request = try JSONDecoder().decode(ActuatorRequest.self, from: Data(line))
            reply = ActuatorReply(id: request.id, result: await result(of: request.verb))
        } catch {
            logger.warning("malformed request", metadata: ["bytes": "\(line.count)"])
            reply = .failure(
                id: 0, ClusterError(.badRequest, "This line is not a valid request for this version of the actuator."))
        }
        return reply.line
    }

    /// What is asked again and again is logged once while it fails: a cluster that is down is asked every second. An action
    /// is logged each time.
    package func result(of verb: ActuatorVerb) async -> ActuatorResult {
        do {
            let result = try await answer(verb)
            failures.codes.withLock { $0[verb.name] = nil }
            return result
        } catch {
            let code = error.code.rawValue
            if !verb.isPolled || failures.codes.withLock({ $0.updateValue(code, forKey: verb.name) }) != code {
                logger.error("request failed", metadata: ["verb": "\(verb.name)", "code": "\(code)"])
            }
            return .failed(code: code, message: error.message)
        }
    }

    private func answer(_ verb: ActuatorVerb) async throws(ClusterError) -> ActuatorResult {
        switch verb {
        case .observe: .view(try await reader.observe())
        case .revision: .revision(try await reader.revision())
        case .readHealth: .health(try await health.read())
        case .preview(let request): .preview(try await simulator.preview(request))
        case .testFencing(let node): .fencingTest(try await tester.test(node))
        case .state(let statement): .statements(try await state(statement))
        case .shareEvents(let summary): .statements(try await events.share(summary))
        case .upkeep: .outcome(await upkeep())
        case .watchDrives(let drives): .outcome(watch(drives))
        default: .outcome(log(try await act(verb), verb))
        }
    }

    private func state(_ statement: PeerStatement) async throws(ClusterError) -> [String: String] {
        await watches?.outside?.follow(statement)
        watches?.hangs?.exchange.follow(statement)
        let all: [String: String] = try await statements.write(statement)
        watches?.hangs?.exchange.keepUp()
        return all
    }

    private func watch(_ drives: [[String]]) -> ActionOutcome {
        watches?.hangs?.exchange.watch(drives)
        return clock.outcome(.confirmed, "")
    }

    private func upkeep() async -> ActionOutcome {
        await watches?.keepUp()
        return ActionOutcome(status: .confirmed, message: "", finishedAt: clock.now())
    }

    private func act(_ verb: ActuatorVerb) async throws(ClusterError) -> ActionOutcome {
        switch verb {
        case .move(let level): return try await health.move(at: level)
        case .publish(let level): return try await health.publish(level)
        case .recordPermanentHealth(let value): return try await health.recordPermanent(value)
        case .updatePreferences:
            return await preferences.write(for: nil, of: try await reader.localName(), clock: clock)
        case .standby(let node, let mark):
            let steering: ActionOutcome = await preferences.writeBeforeStandby(of: node, clock: clock)
            guard steering.succeeded else { return steering }
            guard mark.owner != StandbyMark.agentOwner, mark.wellFormed,
                try await PrimaryHandover(runner: guestBan.runner, clock: clock).begin(on: node)
            else { return try await standby.enter(node, mark: mark) }
            let outcome: Result<ActionOutcome, ClusterError>
            do { outcome = .success(try await standby.enter(node, mark: mark)) } catch { outcome = .failure(error) }
            // A ban that stays is reported as an unfinished drain.
            _ = try? await guestBan.set([], on: node)
            return try outcome.get()
        case .liftStandby(let node, let markID): return try await standby.lift(node, markID: markID)
        case .fencePeer(let node, let nonce, let reason):
            return try await fencing.powerOff(node, nonce: nonce, reason: reason)
        case .powerOnPeer(let node, let nonce): return try await powerOn.powerOn(node, nonce: nonce)
        case .stopWorkload(let mark): return try await workload.stop(mark)
        case .resumeWorkload: return try await workload.resume()
        case .banGuests(let node, []): return try await guestBan.set([], on: node)
        case .banGuests(let node, let guests):
            let steering: ActionOutcome = await preferences.writeBeforeStandby(of: node, clock: clock)
            return steering.succeeded ? try await guestBan.set(guests, on: node) : steering
        case .retryMigration(let resource): return try await migrations.retry(resource)
        case .repair(let repair):
            guard let services: RepairServices = watches?.services else {
                throw ClusterError(.badRequest, "This actuator starts no repairs.")
            }
            let message: String = try await services.perform(repair, as: try await reader.localName())
            return ActionOutcome(status: .confirmed, message: message, finishedAt: clock.now())
        case .observe, .revision, .readHealth, .preview, .testFencing, .state, .shareEvents, .upkeep, .watchDrives:
            throw ClusterError(.badRequest, "\(verb.name) is not an action.")
        }
    }

    private func log(_ outcome: ActionOutcome, _ verb: ActuatorVerb) -> ActionOutcome {
        let metadata: Logger.Metadata = [
            "verb": "\(verb.name)", "status": "\(outcome.status.rawValue)", "message": "\(outcome.message)",
        ]
        switch outcome.status {
        case .confirmed, .already: logger.info("action", metadata: metadata)
        case .refused, .unconfirmed, .failed: logger.warning("action", metadata: metadata)
        }
        return outcome
    }
}

extension ActuatorVerb {
    fileprivate var isPolled: Bool {
        switch self {
        case .observe, .revision, .readHealth, .state, .shareEvents: true
        default: false
        }
    }

    /// The verb's word, without its content.
    var name: String {
        switch self {
        case .observe: "observe"
        case .revision: "revision"
        case .readHealth: "read-health"
        case .preview: "preview"
        case .testFencing: "test-fencing"
        case .state: "state"
        case .shareEvents: "share-events"
        case .upkeep: "upkeep"
        case .watchDrives: "watch-drives"
        case .repair(let repair): repair.word
        case .move: "move"
        case .publish: "publish"
        case .recordPermanentHealth: "record-permanent-health"
        case .updatePreferences: "update-preferences"
        case .standby: "standby"
        case .liftStandby: "lift-standby"
        case .fencePeer: "fence-peer"
        case .banGuests: "ban-guests"
        case .retryMigration: "retry-migration"
        case .stopWorkload: "stop-workload"
        case .resumeWorkload: "resume-workload"
        case .powerOnPeer: "power-on-peer"
        }
    }
}

extension ActuatorReply {
    static func failure(id: UInt64, _ error: ClusterError) -> ActuatorReply {
        ActuatorReply(id: id, result: .failed(code: error.code.rawValue, message: error.message))
    }

    /// One line of JSON without its newline.
    var line: [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        do {
            return Array(try encoder.encode(self))
        } catch {
            // Only a number that is not finite cannot be encoded, and a reply holds none.
            return Array(
                #"{"id":\#(id),"result":{"failed":{"code":"unreadable-answer","message":"The reply cannot be written."}}}"#
                    .utf8)
        }
    }
}
