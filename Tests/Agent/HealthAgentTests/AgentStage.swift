import AgentAPI
import AgentCore
import HealthAgent
import HealthModel
import HealthPolicy
import Logging
import Synchronization

/// A decision loop with everything around it simulated.
struct AgentStage {
    let clock: ManualClock
    let cluster: SimulatedCluster
    let judge = Judge()
    /// What was kept, where it is kept in memory.
    let store: MemoryStore
    let journal = MemoryJournal()
    /// Answers only in `finishFencing`.
    private let fencer: StallingPort
    let loop: AgentRuntime

    /// A busy machine must not make the loop say that it waits.
    static let endless = OrderPatience(firstWord: .seconds(3600), period: .seconds(3600), total: .seconds(3600))

    /// - Parameters:
    ///   - store: a `MemoryStore` if not given.
    ///   - clock: of an earlier life, likewise `cluster`.
    init(
        mode: AgentMode = .act, store: any AgentStateStore = MemoryStore(),
        decision: DecisionConfiguration = DecisionConfiguration(), watchInterval: Duration = .milliseconds(1),
        patience: OrderPatience = Self.endless, journal other: (any JournalPort)? = nil,
        clock: ManualClock = ManualClock(), cluster earlier: SimulatedCluster? = nil,
        hand: (SimulatedCluster) -> any ActuatorPort = { $0 },
        assessor: (@Sendable (AssessorMemory) -> any AssessorPort)? = nil
    ) async {
        let cluster = earlier ?? SimulatedCluster(clock)
        self.clock = clock
        self.cluster = cluster
        self.store = store as? MemoryStore ?? MemoryStore()
        let judge = judge
        fencer = StallingPort(cluster)
        fencer.stall()
        loop = await AgentRuntime(
            settings: AgentSettings(
                node: "a", mode: mode, watchInterval: watchInterval, heartbeatInterval: .seconds(5), decision: decision),
            time: clock.time, actuators: Actuators(hand: hand(cluster), voice: cluster, fencer: fencer), store: store,
            journal: other ?? journal, logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
            patience: patience
        ) { memory in assessor?(memory) ?? ScriptedAssessor(judge: judge, memory: memory) }
    }

    /// The peer is known to live only after its statement was seen to change.
    func settle() async {
        for _ in 0..<2 {
            await loop.beat()
            await loop.wake()
            clock.advance(.milliseconds(100))
        }
        _ = cluster.takeVerbs()
    }

    /// Time passes beat by beat, as it does for the running daemon.
    func pass(_ duration: Duration) async {
        var left = duration
        while left > .zero {
            clock.advance(.seconds(5))
            left -= .seconds(5)
            await loop.beat()
            await wakeAndFence()
        }
    }

    /// - Returns: whether the peer was to be fenced.
    @discardableResult
    func wakeAndFence() async -> Bool {
        await loop.wake()
        guard await loop.read({ machine, _ in machine.underWay }) != nil else { return false }
        await finishFencing()
        return true
    }

    var alarmCodes: [String] {
        get async { await loop.status().alarmDetails.map(\.code.rawValue) }
    }

    func run(_ verb: OperatorVerb, _ request: OperatorRequest, _ seen: @escaping ProgressSink = { _ in }) async
        -> [ProgressLine]
    {
        let lines = Mutex<[ProgressLine]>([])
        await loop.command(verb, request, owner: "root") { line in
            lines.withLock { $0.append(line) }
            seen(line)
        }
        return lines.withLock { $0 }
    }

    func finishFencing() async {
        await fencer.hangs()
        fencer.release()
        await loop.idle()
        fencer.stall()
    }
}

/// What the scripted assessor says.
final class Judge: Sendable {
    private let value = Mutex<(NodeHealth, [Finding])>((.green, []))

    let freshness = Mutex(SenseStatus.Freshness.fresh)

    private let hasEverySense = Mutex(true)

    /// False: red by a latch, while a sense has yet to report.
    var isComplete: Bool {
        get { hasEverySense.withLock { $0 } }
        set { hasEverySense.withLock { $0 = newValue } }
    }

    func say(_ health: NodeHealth, _ findings: [Finding] = []) {
        value.withLock { $0 = (health, findings) }
    }

    func assessment(at now: MonotonicInstant) -> Assessment {
        let (health, findings) = value.withLock { $0 }
        let score = HealthScore(points: 100 - findings.reduce(0) { $0 + $1.penalty })
        return Assessment(
            assessedAt: now, health: health, score: health == .unknown ? nil : score, findings: findings,
            senses: [
                SenseStatus(
                    probe: "bmc", freshness: freshness.withLock { $0 }, observedAt: now, readingCount: 13, message: nil)
            ], complete: health != .unknown && isComplete)
    }

    static func heat(_ consequence: Finding.Consequence = .none) -> Finding {
        let now = MonotonicInstant(nanoseconds: 1)
        return Finding(
            id: "temperature.upper-critical:cpu", rule: "temperature.upper-critical",
            component: Component(kind: .temperature, id: "cpu", name: "CPU Temp"), severity: .failing,
            confidence: .confirmed, scope: .node, consequence: consequence, penalty: 60, firstSeen: now, lastSeen: now,
            latched: consequence == .corruptsData, evidence: ["CPU Temp reads 93 celsius"], advice: "Look at the fans.")
    }
}

struct ScriptedAssessor: AssessorPort {
    let judge: Judge
    var memory: AssessorMemory

    mutating func received(_ report: ProbeReport, at now: MonotonicInstant) {
        // A report of this many readings says what the test told the judge already.
    }

    func assess(at now: MonotonicInstant) -> Assessment { judge.assessment(at: now) }

    mutating func clear(at now: MonotonicInstant) -> ClearResult {
        judge.say(.green)
        return .cleared(lifted: ["memory.uncorrectable"], remaining: [])
    }
}

/// A state file in memory, that can be made to fail.
actor MemoryStore: AgentStateStore {
    struct Broken: Error {}

    private(set) var saved: AgentState?
    private(set) var saves = 0
    private var broken: Bool

    init(broken: Bool = false) {
        self.broken = broken
    }

    func load() throws -> AgentState? {
        if broken { throw Broken() }
        return saved
    }

    func save(_ state: AgentState) throws {
        if broken { throw Broken() }
        saved = state
        saves += 1
    }
}

actor MemoryJournal: JournalPort {
    private let written = Mutex<[JournalEntry]>([])

    var entries: [JournalEntry] { written.withLock { $0 } }

    nonisolated func append(_ entry: JournalEntry) {
        written.withLock { $0.append(entry) }
    }

    func tail(_ count: Int) -> [JournalDocument] {
        entries.suffix(count).map {
            JournalDocument(
                wallTime: $0.wallTime, monotonicMilliseconds: $0.at.nanoseconds / 1_000_000, kind: $0.kind.rawValue,
                node: $0.node, message: $0.message, detail: $0.detail)
        }
    }

    func kinds() -> [String] { entries.map(\.kind.rawValue) }
    func first(_ kind: JournalEntry.Kind) -> JournalEntry? { entries.first { $0.kind == kind } }
    func count(_ kind: JournalEntry.Kind) -> Int { entries.count { $0.kind == kind } }
}
