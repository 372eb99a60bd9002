/// Judges a `DatabaseCluster` by what the copies really hold. It never consults the `Succession`.
struct HistoryChecker {
    /// Seconds of writes after which a replica that receives none is known to be behind: two measurements, with their delays.
    private static let detection: Int = 20
    /// Seconds for noticing a crash, fencing and promoting.
    private static let recovery: Int = 60

    private(set) var violation: Violation?

    /// Lets a second pass.
    /// - Returns: what Pacemaker did in it.
    mutating func watchSecond(of cluster: inout DatabaseCluster) -> DatabaseCluster.Action? {
        cluster.passSecond()
        guard let action: DatabaseCluster.Action = cluster.chooseAction() else { return nil }
        if case .promote(let node) = action { checkPromotion(of: node, cluster) }
        cluster.perform(action)
        if cluster.database.primaries.count > 1 { report("I7", "two copies accept writes", cluster) }
        return action
    }

    /// The copies that the gate takes for in sync.
    mutating func checkEqual(_ inSync: [Int], _ cluster: DatabaseCluster) {
        for node in inSync where cluster.database.copies[node].secondsBehind > Self.detection {
            report("equal copies", "\(Scenario.name(node)) counts as in sync, but differs from the primary", cluster)
        }
    }

    /// I11, by crashing each node in a copy of the cluster.
    mutating func checkProtected(_ cluster: DatabaseCluster) {
        for node in cluster.cib.members {
            var (trial, checker): (DatabaseCluster, HistoryChecker) = (cluster, HistoryChecker())
            trial.crash(node)
            let promised: Int = trial.database.promised.last?.number ?? 0
            var isServed: Bool {
                trial.cib.presence[node] == .fenced && trial.database.primary != nil
                    && trial.database.promised.last?.number ?? 0 > promised && trial.nextActions.isEmpty
            }
            while !isServed, trial.now < cluster.now + Self.recovery { _ = checker.watchSecond(of: &trial) }
            if let failure: String = checker.violation?.text ?? (isServed ? nil : "the database stays down") {
                report("I11", "PROTECTED, but after a crash of \(Scenario.name(node)) \(failure)", cluster)
            }
        }
    }

    /// Every node is back and repaired.
    mutating func checkProgress(_ cluster: DatabaseCluster, isProtected: Bool) {
        guard let primary: Int = cluster.database.primary else {
            return report("progress", "everything is repaired, but the database has no primary", cluster)
        }
        if !isProtected { report("progress", "everything is repaired, but not PROTECTED", cluster) }
        if cluster.database.missing(on: primary) > 0 { report("promise", "the primary lacks writes", cluster) }
    }

    /// An asynchronous database may lose what a running replica lacks, until that is known.
    private mutating func checkPromotion(of node: Int, _ cluster: DatabaseCluster) {
        let (copy, lost): (DatabaseCopy, Int) = (cluster.database.copies[node], cluster.database.missing(on: node))
        guard lost > 0 else { return }
        let loss: String = "\(Scenario.name(node)) is promoted without \(lost) acknowledged writes"
        if copy.wasAway || copy.secondsBehind > Self.detection {
            report("I10", "\(loss), although it was left behind", cluster)
        } else if cluster.plan.agent.isSynchronous {
            report("promise", loss, cluster)
        }
    }

    private mutating func report(_ invariant: String, _ text: String, _ cluster: DatabaseCluster) {
        violation = violation ?? Violation(invariant: invariant, text: text, step: cluster.now)
    }
}
