/// Whether a node could be fenced now. The gate, status and doctor all decide it here.
package struct FencingVerdict: Equatable, Sendable {
    package enum State: Sendable {
        case verified
        /// Pacemaker has a device and nothing is known to be wrong with it, but nothing shows that it works.
        case unverified
        /// No level works, according to the configuration or the devices' monitors.
        case failing
        /// There is no device, or a test from the node that would have to fence has failed.
        case impossible
    }

    package let state: State
    package let evidence: String

    /// - Parameters:
    ///   - paths: of any nodes.
    ///   - test: the newest one of `node`, if this node has made one.
    ///   - objection: a reason that overrides the monitors, such as a failed test on the peer.
    package init(of node: String, paths: [FencePath], test: FencingTest? = nil, objection: String? = nil) {
        let own: [FencePath] = paths.filter { $0.target == node }
        let levels: [[FencePath]] = own.count == 1 ? [own] : own.fencingLevels { $0.level }
        let noDevice: String = "no fence device can target \(node)"
        // A monitor's last result may be older than a changed password.
        if let test, !test.works {
            state = test.isInconclusive ? .unverified : .impossible
            evidence =
                test.ways.isEmpty
                ? noDevice : test.failures.map { "\($0.device): \($0.failure ?? "")" }.joined(separator: " ")
        } else if let objection {
            let isOnlyUntested: Bool = levels.contains { $0.allSatisfy { $0.isUnverified == true } }
            (state, evidence) = (isOnlyUntested ? .unverified : .impossible, objection)
        } else if let level = levels.first(where: { $0.allSatisfy { $0.proved } }) {
            (state, evidence) = (.verified, level.map { $0.evidence }.joined(separator: " "))
        } else if let level = levels.first(where: { $0.allSatisfy { $0.proved || $0.isUnverified == true } }) {
            (state, evidence) = (.unverified, level.first { !$0.proved }?.evidence ?? noDevice)
        } else {
            // A test that has passed may be older than the failure.
            state = own.isEmpty ? .impossible : .failing
            evidence = own.first { !$0.proved }?.evidence ?? noDevice
        }
    }
}
