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
            /// The record had lost it, and a copy's disk had not. Its time is that of the discovery.
            case recalled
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
        /// That node's copy lacks writes, or is about to.
        case leftBehind(String)
        /// Nothing has happened, but the node can compare the record with its copy's generation.
        case seen
        /// Its server has stopped, and no other is about to be promoted. Its data directory could be replaced now.
        case stopped
    }

    /// nil before the first measurement on a primary. Every copy may be promoted then.
    package var lastPrimary: String?
    package var followers: Set<String> = []
    package var absences: [String: Absence] = [:]
    /// With a quorum device, a node can boot alone with an old configuration that still calls it the last primary.
    package var distrustsReboot: Bool = false
    package var lag: [String: ReplicaLag] = [:]
    /// nil until a primary has run under one of Forewarn's resource agents.
    package var generation: Generation?

    package init() {}

    package func mayPromote(_ node: String) -> Bool {
        lastPrimary == nil || followers.contains(node) || node == lastPrimary && !distrustsReboot
    }

    /// The node is on record as the last primary, but its data directory is another one: older, empty or from elsewhere.
    package func isReplaced(on node: String, holding stored: Generation?) -> Bool {
        lastPrimary == node && generation?.primary == node && stored != generation
    }

    /// The copy has been through a promotion that the cluster's primary knows nothing of, or is from before a backup was restored.
    package func isUnknown(_ stored: Generation?) -> Bool {
        stored.map { generation?.includes($0) != true || generation?.restores != $0.restores } ?? false
    }

    /// Applies an event on a node that can read its copy's generation, which outranks the record.
    ///
    /// - Parameters:
    ///   - stored: what the copy holds, and afterwards what it has to hold.
    ///   - behind: likewise, the copies that it knows to lack writes.
    ///   - isMeasured: a lag resource is enabled. Without one nothing would lift a ban, so only the generation is kept.
    package mutating func apply(
        _ event: Event, on node: String, holding stored: inout Generation?, behind: inout Set<String>,
        isMeasured: Bool, instances: [String: Instance], at now: Int64
    ) {
        // A primary that runs corrects the record itself.
        if let stored, !instances.values.contains(.promoted) {
            restore(from: stored, isMeasured: isMeasured)
            for copy in witnessed(behind, by: node, holding: stored) where absences[copy] == nil {
                absences[copy] = Absence(since: now, role: .recalled)
            }
        }
        defer {
            behind = witnessed(behind.union(absences.keys), by: node, holding: stored).intersection(instances.keys)
        }
        let isRestore: Bool = isReplaced(on: node, holding: stored)
        if event == .promoted, isMeasured { lastPrimary = lastPrimary ?? node }
        apply(event, on: node, instances: instances, at: now)
        let known: [Generation] = [stored, generation].compactMap(\.self)
        switch event {
        case .overridden: generation = Generation(promoting: node, after: known, isRestore: isRestore)
        // A backup of the primary's directory is then older than the record, whether its server ran or not.
        case .stopped where stored?.primary == node && stored == generation, .promoted:
            generation = Generation(promoting: node, after: known)
        case .measuredPrimary where instances[node] == .promoted:
            generation =
                known.first { $0.primary == node && known.allSatisfy($0.includes) }
                ?? Generation(promoting: node, after: known)
        default:
            // Only its own promotion makes a copy the primary's. One that follows has nothing of its own to protect.
            guard let generation, generation.primary != node,
                !isUnknown(stored) || followers.contains(node) && stored?.includes(generation) != true
            else { return }
        }
        stored = generation
    }

    /// Those of the copies for which the node's word counts: its own, and all if it is the last primary.
    private func witnessed(_ behind: Set<String>, by node: String, holding stored: Generation?) -> Set<String> {
        guard let lastPrimary else { return [] }
        let isPrimary: Bool = node == lastPrimary && stored?.primary == node
        return behind.filter { (isPrimary || $0 == node) && $0 != lastPrimary && !followers.contains($0) }
    }

    /// Whether the copy may have been promoted while the last primary was away.
    package func mayHaveTakenOver(_ node: String) -> Bool { [nil, .recalled].contains(absences[node]?.role) }

    /// After the CIB was restored or lost, nothing in it can be trusted about which copies are complete.
    private mutating func restore(from stored: Generation, isMeasured: Bool) {
        guard generation.map(stored.includes) ?? true else { return }
        let isOutdated: Bool = generation != stored || lastPrimary != stored.primary
        generation = stored
        guard isOutdated, isMeasured else { return }
        (lastPrimary, followers, absences, distrustsReboot) = (stored.primary, [], [:], true)
    }

    /// - Parameter instances: one for every node of the cluster.
    package mutating func apply(_ event: Event, on node: String, instances: [String: Instance], at now: Int64) {
        switch event {
        case .promoted: if lastPrimary != nil { promote(node, replacing: .primary, at: now) }
        case .overridden:
            promote(node, replacing: .overridden, at: now)
            // Also if this node was the last primary: the others followed the data that its copy has replaced.
            followers = [node]
            for other in instances.keys where other != node && absences[other] == nil {
                absences[other] = Absence(since: now, role: .replica)
            }
        case .started where node != lastPrimary: (lag[node], followers) = (nil, followers.subtracting([node]))
        case .started, .changed: break
        case .seen, .stopped: return
        case .leftBehind(let copy):
            guard copy != lastPrimary, lastPrimary != nil else { break }
            set(copy, following: false)
            if lag[copy]?.isFollowing == true { lag[copy] = .outdated }
            absences[copy] = absences[copy] ?? Absence(since: now, role: .replica)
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
        let rivals: [String] = instances.keys.filter { unrecorded.contains($0) || mayHaveTakenOver($0) }
        let members: [Instance?] = ([primary] + rivals).map { instances[$0] }
        if distrustsReboot, !members.contains(.offline), !members.contains(.lost) { followers.insert(primary) }
    }
}
