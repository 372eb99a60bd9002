internal import Cluster
internal import HealthModel

/// Checks the waits of a pair that uses, or is about to use, the fence agent's `head_start`.
struct HeadStartCheck {
    let race: SplitRace
    let headStart: HeadStartRace
    let chooser: String
    /// The margin that the configuration has now. Only a measurement may shorten it: the operator may know a slow device.
    let configuredMargin: Duration
    let hasOutlets: Bool
    let mayWithdraw: Bool

    /// For a pair that could use `head_start` and does not.
    static let switchRestart: Check = Check(
        .warn, .switchRestart, "",
        "If a switch that carries both Corosync and the BMCs restarts, both nodes can be powered off. Once both nodes run "
            + "this version, setup prevents that, and shortens the recovery from a crash.",
        affects: .crashRecovery, run: ["forewarn setup"])

    func diagnosis() -> Check {
        let unmeasured: [String] = race.nodes.sorted().filter { race.powerOffTime(of: $0) == nil }
        let needed: Duration = headStart.neededMargin
        let kept: Duration = .seconds((configuredMargin.wholeMilliseconds + 999) / 1000)
        let settings: [ClusterSetting] = headStart.settings(
            chooser: chooser, margin: unmeasured.isEmpty ? needed : max(needed, kept))
        let assumption: String =
            unmeasured.isEmpty
            ? ""
            : " The power-off time of \(unmeasured.joined(separator: " and ")) is not measured, so "
                + "\(ClusterTime.text(HeadStartRace.assumedPowerOffTime)) is assumed; forewarn setup offers to measure it."
        guard headStart.chooser != nil, race.closestWaits >= needed, !race.hasPacemakerDelays else {
            return Check(
                race.isCertainlyUnsafe ? .fail : .warn, .fencingDelays, "",
                "In a split both nodes could power each other off: "
                    + (race.hasPacemakerDelays
                        ? "Pacemaker's fencing delays put the fence agents' waits out of step."
                        : "their fencing delays are too close together.") + assumption,
                affects: .crashRecovery, set: settings)
        }
        let restart: String =
            mayWithdraw
            ? "Both nodes survive a switch restart of 35 s or more, and one survives a shorter one or a split."
            : "One node survives a split or a switch restart"
                + (hasOutlets ? ", unless the outlets are behind that switch and it is back within a minute." : ".")
        return Check(
            .ok, .fencingDelays, "",
            restart
                + " A Corosync link over a direct cable keeps both running; only a quorum device rules out that both "
                + "are powered off."
                + (settings.isEmpty ? "" : " Shorter delays would be safe too.")
                + assumption,
            affects: .crashRecovery, set: settings)
    }
}
