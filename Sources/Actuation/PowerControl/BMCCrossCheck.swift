internal import HealthModel

/// What the cluster knows about the server behind one BMC.
protocol ClusterWitness {
    /// nil if no cluster runs here.
    func look() -> ClusterTestimony?
    /// Whether the node replies to a question that is asked now.
    func answers(_ node: String) -> Bool
    /// Stores the verdict for every node.
    /// - Returns: whether that worked.
    func record(isDisproved: Bool) -> Bool
}

struct ClusterTestimony {
    /// The BMC's node, if it is a member. A server that has just lost power still is one for some seconds.
    var member: String?
    var isDisproved: Bool
}

/// Checks a BMC's "off" against the cluster. A BMC that reads off while its node answers is disproved, and confirms nothing
/// until it has read "on" again.
///
/// The verdict is an option of the fence device, because any node may have to fence, after any restart and without a daemon.
struct BMCCrossCheck {
    /// A server can outlive its BMC's "off" by the hold-up time of its power supplies, which is far shorter.
    static let pause: Duration = .seconds(1)

    /// According to the options that the agent was given.
    let isDisproved: Bool
    let witness: any ClusterWitness

    /// - Parameter readAgain: the power state, in a new session.
    /// - Returns: the newest reading, if it can be believed.
    func judge(
        _ state: ChassisPowerState, device: String, clock: any PowerClock,
        readAgain: () throws(PowerError) -> ChassisPowerState
    ) throws(PowerError) -> ChassisPowerState {
        // If this fails, the next reading of "on" tries again.
        if state == .on, isDisproved { _ = witness.record(isDisproved: false) }
        guard state == .off else { return state }
        guard !isDisproved else { throw Self.refusal(device) }
        guard let testimony: ClusterTestimony = witness.look() else { return state }
        guard !testimony.isDisproved else { throw Self.refusal(device) }
        guard let node: String = testimony.member, witness.answers(node) else { return state }
        clock.sleep(until: clock.now().advanced(by: Self.pause))
        let second: ChassisPowerState = try readAgain()
        guard second == .off, witness.answers(node) else { return second }
        let note: String = witness.record(isDisproved: true) ? "" : ", which is not recorded in any fence device"
        throw PowerError(.disproved, device: device, detail: "\(node) is a running cluster member\(note)")
    }

    static func refusal(_ device: String) -> PowerError {
        PowerError(.disproved, device: device, detail: "it did so while its node was running")
    }
}

extension BMCCrossCheck {
    /// - Parameter node: the BMC's node, if the caller knows it.
    init(_ options: BMCOptions, node: String? = nil) {
        self.init(isDisproved: options.isDisproved, witness: PacemakerWitness(bmc: options, node: node))
    }
}
