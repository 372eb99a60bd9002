/// Which copies of one replicated database may be promoted (I10): the last primary, and those that still follow it.
///
/// Pacemaker's scheduler enforces it, so it holds without a daemon. Following is a transient node attribute, which a node
/// loses when it leaves the cluster. The rest is in the configuration, and outlives a power cut.
package struct Succession: Equatable, Sendable {
    /// Since when a copy has not followed the primary, and what it was until then.
    package struct Absence: Equatable, Sendable {
        package enum Role: String, Sendable {
            case replica
            /// A copy that followed it took over.
            case primary
            /// An operator promoted a copy that lacked its writes.
            case overridden
        }

        /// Wall time, for display.
        package let since: Int64
        package let role: Role

        package init(since: Int64, role: Role) { (self.since, self.role) = (since, role) }
    }

    /// What Pacemaker knows of a node's instance of the database.
    package enum Instance: Sendable {
        case promoted, unpromoted, stopped
        /// Pacemaker has given up starting it.
        case unstartable
        /// The node has left cleanly, or has been fenced.
        case offline
        /// The node may be running, out of reach.
        case lost
    }

    package enum Event: Equatable, Sendable {
        case promoted
        case started
        /// Any other result of an operation on the database.
        case changed
        /// The node's database has just answered as the primary, and measured these replicas itself.
        case measuredPrimary([String: ReplicaLag], hasQuorumDevice: Bool)
        case measuredReplica(ReplicaLag)
        /// The operator has stopped or deleted the resource that measures.
        case released
        /// The operator accepts the loss of what this node's copy lacks.
        case overridden
    }

    /// nil before the first measurement on a primary. Every copy may be promoted then.
    package var lastPrimary: String?
    package var followers: Set<String> = []
    package var absences: [String: Absence] = [:]
    /// With a quorum device, a node can boot alone with an old configuration that still calls it the last primary.
    package var distrustsReboot: Bool = false
    package var lag: [String: ReplicaLag] = [:]

    package init() {}

    package func mayPromote(_ node: String) -> Bool {
        lastPrimary == nil || followers.contains(node) || node == lastPrimary && !distrustsReboot
    }

    /// - Parameter instances: one for every node of the cluster.
    package mutating func apply(_ event: Event, on node: String, instances: [String: Instance], at now: Int64) {
        switch event {
        case .promoted: if lastPrimary != nil { promote(node, replacing: .primary, at: now) }
        case .overridden: promote(node, replacing: .overridden, at: now)
        case .started where node != lastPrimary: (lag[node], followers) = (nil, followers.subtracting([node]))
        case .started, .changed: break
        case .measuredReplica(let measured):
            // A primary that has left would not learn that an absence has ended, and could return believing in it.
            guard absences[node] == nil || measured.isFollowing != true || instances.values.contains(.promoted) else {
                break
            }
            observe(measured, on: node)
        case .measuredPrimary(let measured, let hasQuorumDevice):
            lag[node] = .unknown
            // The agents of Redis and MariaDB start every copy writable, and make it a replica a moment later.
            guard instances[node] == .promoted else { break }
            promote(node, replacing: .primary, at: now)
            lag.merge(measured) { $1 }
            for (replica, state) in lag where replica != node { state.isFollowing.map { set(replica, following: $0) } }
            review(instances, at: now)
            distrustsReboot = hasQuorumDevice
        case .released:
            // A copy that is known to be behind stays barred.
            if absences.isEmpty { (lastPrimary, followers, distrustsReboot) = (nil, [], false) }
            return
        }
        review(instances, at: now)
    }

    private mutating func promote(_ node: String, replacing role: Absence.Role, at now: Int64) {
        if let previous = lastPrimary, previous != node {
            let isKnownBehind: Bool = role == .overridden
            followers = isKnownBehind ? [] : followers.subtracting([previous])
            absences[previous] = Absence(since: (isKnownBehind ? absences[node]?.since : nil) ?? now, role: role)
        }
        lastPrimary = node
        set(node, following: true)
    }

    /// A replica cannot tell a broken link from a dead primary, after which it has to take over. So only the primary ends its right.
    private mutating func observe(_ measured: ReplicaLag, on node: String) {
        let awaitsPrimary: Bool = [.outdated, .disconnected].contains(measured) && followers.contains(node)
        lag[node] = awaitsPrimary && node != lastPrimary ? .interrupted : measured
        if measured == .diverged || measured.isFollowing == true { set(node, following: measured != .diverged) }
    }

    private mutating func set(_ node: String, following: Bool) {
        guard following else { return followers.subtract([node]) }
        followers.insert(node)
        absences[node] = nil
    }

    /// What follows from Pacemaker's state alone.
    private mutating func review(_ instances: [String: Instance], at now: Int64) {
        func isRunning(_ node: String) -> Bool { instances[node] == .promoted || instances[node] == .unpromoted }
        for node in followers where node != lastPrimary && !isRunning(node) {
            (lag[node], followers) = (nil, followers.subtracting([node]))
        }
        guard let primary = lastPrimary else { return }
        // Without the attribute, PostgreSQL's judges assume that nothing measures, and trust the resource agent.
        for node in instances.keys where node != primary && isRunning(node) && !followers.contains(node) {
            lag[node] = lag[node] ?? .unknown
        }
        absences = absences.filter { instances[$0.key] != nil }
        let unrecorded: [String] = instances.keys.filter { $0 != primary && absences[$0] == nil }
        switch instances[primary] {
        case .promoted:
            // In a split, both sides would change their configuration, and the fenced side's could win later.
            for node in unrecorded where !followers.contains(node) && instances[node] != .lost {
                absences[node] = Absence(since: now, role: .replica)
            }
        case .unstartable:
            // As after its crash, the copies that followed it to the end take over.
            followers.formUnion(unrecorded.filter(isRunning))
        default: break
        }
        // Every node that could have replaced it has joined, and brought its configuration.
        let members: [Instance?] = ([primary] + unrecorded).map { instances[$0] }
        if distrustsReboot, !members.contains(.offline), !members.contains(.lost) { followers.insert(primary) }
    }
}
