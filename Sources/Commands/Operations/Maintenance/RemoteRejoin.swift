internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Has other nodes rejoin their database copies, and brings their questions to this terminal. It speaks to their
/// `forewarn-rejoin.service` through node attributes.
struct RemoteRejoin {
    /// A node that has not taken a request after this time has no such service.
    private static let patience: Duration = .seconds(45)

    let console: Console
    let discardsData: Bool
    let cluster: ClusterAccess
    /// The caller repairs this one itself.
    private let excluded: String?
    /// When each node was last asked.
    private var requestedAt: [String: MonotonicInstant] = [:]
    private var answered: Set<String> = []
    /// What is left to the operator, by node.
    private(set) var steps: [String: String] = [:]

    init(console: Console, discardsData: Bool, cluster: ClusterAccess, except excluded: String? = nil) {
        (self.console, self.discardsData, self.cluster, self.excluded) = (console, discardsData, cluster, excluded)
    }

    /// Call repeatedly.
    /// - Returns: what is still under way.
    mutating func advance(_ cib: CIBReading) async throws -> String? {
        let needs: CopyNeeds = CopyNeeds(cib)
        var busy: [String] = []
        for node in cib.onlineMembers where steps[node] == nil && node != excluded {
            if try await advance(node, hasNeed: !needs.on(node).isEmpty, cib) { busy.append(node) }
        }
        return busy.isEmpty ? nil : "a database is rejoining on \(busy.listed)"
    }

    private mutating func advance(_ node: String, hasNeed: Bool, _ cib: CIBReading) async throws -> Bool {
        let rejoin: String = "Run forewarn rejoin on \(node)"
        let waited: Duration? = requestedAt[node]?.age(at: MonotonicClock.now())
        // The request takes a moment to reach the CIB.
        if let waited, waited < .seconds(2) || cib.transientAttributes(of: node)[RejoinRecord.requestAttribute] != nil {
            guard waited > Self.patience else { return true }
            try await cluster.deleteTransient(RejoinRecord.requestAttribute, of: node)
            steps[node] = "\(rejoin): its database has to become a replica, or the primary if there is none."
            return false
        }
        switch cib.rejoinRecord(of: node) {
        case let record? where record.isUnderWay: return true
        case let record? where record.state == .asks:
            let digest: String = Consent.digest(of: record)
            console.say(record.text)
            guard answered.insert(digest).inserted, discardsData || console.confirms("Continue?") else {
                steps[node] =
                    "The database on \(node) was not changed. To go ahead, run forewarn recover \(node.shellWord) --discard-data."
                return false
            }
            try await request(digest, of: node)
        case let record? where waited != nil:
            steps[node] = "\(rejoin). \(record.text)"
            return false
        case nil where !hasNeed || waited != nil: return false
        default: try await request(RejoinRecord.anyRequest, of: node)
        }
        return true
    }

    private mutating func request(_ word: String, of node: String) async throws {
        try await cluster.setTransient(RejoinRecord.requestAttribute, to: word, of: node)
        requestedAt[node] = MonotonicClock.now()
    }
}
