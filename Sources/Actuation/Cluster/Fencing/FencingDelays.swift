internal import HealthModel

/// The delays that keep two nodes from powering each other off when they lose contact.
///
/// They hold for an idle cluster only: Pacemaker requests fencing after its running actions end, which can take minutes.
///
/// Both nodes start fencing, at most `skew` apart. The loser is off before its own command leaves if it waits longer than
/// the winner by its *margin*: `skew` plus the time it takes to power the loser off.
///
/// Fencing one node, the *favoured* one, waits for `base`. Pacemaker adds `priority` when the target runs the resources with
/// the higher priority. Each node decides that from its own copy of the CIB, so during a move any combination can occur:
///
///     wait to fence favoured   wait to fence other   loser      its extra wait
///     base                     0                     other      base
///     base + priority          0                     other      base + priority
///     base + priority          priority              other      base
///     base                     priority              favoured   priority - base
///
/// So `base >= margin(other)` and `priority - base >= margin(favoured)` are sufficient, and rows 1 and 4 make them necessary.
/// With a quorum device only one side keeps quorum, and Pacemaker does not fence a lost node without it.
package struct FencingDelays: Equatable, Sendable {
    /// Pacemaker's controller has been seen to pause for up to two seconds before it requests fencing.
    package static let pause: Duration = .seconds(2)
    /// The fencer's timer also fires between 0.25 s early and 0.75 s late.
    package static let skew: Duration = pause + .seconds(1)
    /// Where nothing was measured: a login, and a BMC that holds the power button for five seconds.
    package static let assumedPowerOffTime: Duration = .seconds(6)
    package static let withQuorumDevice: FencingDelays = FencingDelays(base: .zero, priority: .zero)

    /// How much longer the favoured node's device waits than the other's (`pcmk_delay_base`).
    package let base: Duration
    /// `priority-fencing-delay`.
    package let priority: Duration

    package init(base: Duration, priority: Duration) {
        (self.base, self.priority) = (base, priority)
    }

    /// - Parameters:
    ///   - favoured: the measured power-off time of the favoured node, if any.
    ///   - other: that of the other node.
    package static func smallest(favoured: Duration?, other: Duration?) -> FencingDelays {
        FencingDelays(base: margin(other), priority: margin(other) + margin(favoured))
    }

    /// One node survives every split. Without a priority delay only row 1 occurs.
    package func isSafe(favoured: Duration?, other: Duration?, skew: Duration = skew) -> Bool {
        base >= Self.margin(other, skew)
            && (priority - base >= Self.margin(favoured, skew) || base - priority >= Self.margin(other, skew))
    }

    /// Rounded up, because Pacemaker drops fractions of a second.
    private static func margin(_ powerOffTime: Duration?, _ skew: Duration = skew) -> Duration {
        .seconds(((skew + (powerOffTime ?? assumedPowerOffTime)).wholeMilliseconds + 999) / 1000)
    }
}
