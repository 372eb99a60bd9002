/// What a seed decides about its database history before the first write.
struct HistoryPlan: Sendable {
    /// The resource agent, as its example configures it.
    enum Agent: String, CaseIterable, Sendable {
        case pgsql, pgsqlms, mysql, redis

        var isSynchronous: Bool { self == .pgsql }
        /// ocf:forewarn:pgsql-lag runs beside the primary only, and ocf:forewarn:replica-lag on every node.
        var isMeasuredByPrimary: Bool { self == .pgsql || self == .pgsqlms }
    }

    struct Step: Sendable {
        enum Kind: CaseIterable, Sendable {
            case heat, fatalError, drain, undrain, crash, powerCut, boot, breakReplication, mendReplication
            case daemonRestart, repair
            /// Any change of the configuration that has nothing to do with the database.
            case edit
        }

        let kind: Kind
        /// Seconds after the previous step.
        let pause: Int
        /// It comes within seconds of a change in the CIB, if there is one during the pause.
        let isHasty: Bool
        /// It strikes the primary, if it can.
        let prefersPrimary: Bool
        /// Chooses among the other nodes that it can strike.
        let choice: Int
    }

    let seed: UInt64
    let agent: Agent
    let nodes: Int
    /// Only in a pair. Either node then has quorum alone, also after a boot.
    let hasQuorumDevice: Bool
    var steps: [Step] = []

    init(seed: UInt64) {
        var random: SimulationRandom = SimulationRandom(seed: seed ^ 0xDA7A_BA5E)
        self.seed = seed
        agent = random.pick(Agent.allCases)
        (nodes, hasQuorumDevice) = random.pick([(2, false), (2, false), (2, true), (2, true), (3, false), (5, false)])
        while steps.count < 30 {
            let kinds: [Step.Kind] = random.pick([
                [.heat], [.fatalError], [.drain], [.drain], [.undrain], [.crash], [.crash], [.boot], [.boot],
                [.breakReplication], [.mendReplication], [.daemonRestart], [.repair], [.repair],
                [.powerCut, .boot], [.powerCut] + Array(repeating: .boot, count: nodes),
                [.repair, .crash, .powerCut, .boot, .edit, .edit], [.drain, .undrain], [.drain, .crash, .undrain],
                [.breakReplication, .mendReplication], [.breakReplication, .crash, .boot], [.repair], [.repair],
            ])
            for kind in kinds {
                steps.append(
                    Step(
                        kind: kind, pause: random.int(random.pick([0...3, 4...12, 13...40])),
                        isHasty: random.chance(40), prefersPrimary: random.chance(50), choice: random.below(60)))
            }
        }
    }

    var words: String { "\(agent.rawValue), \(nodes) nodes" + (hasQuorumDevice ? " and a quorum device" : "") }
}
