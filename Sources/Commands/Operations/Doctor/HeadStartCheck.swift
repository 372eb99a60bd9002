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

    /// For a pair that could use `head_start` and does not.
    static let switchRestart: Diagnosis = Diagnosis(
        .warn, .switchRestart, "",
        "If a switch that carries both Corosync and the BMCs restarts, both nodes can be powered off. Once both nodes run "
            + "this version, setup prevents that, and shortens the recovery from a crash.",
        affects: .crashRecovery, run: ["forewarn setup"])

    func diagnosis() -> Diagnosis {
        let unmeasured: [String] = race.nodes.sorted().filter { race.powerOffTime(of: $0) == nil }
        let needed: Duration = HeadStartRace.margin(powerOffTime: race.nodes.map(race.slowestPowerOff).max() ?? .zero)
        let kept: Duration = .seconds((configuredMargin.wholeMilliseconds + 999) / 1000)
        let settings: [ClusterSetting] = headStart.settings(
            chooser: chooser, margin: unmeasured.isEmpty ? needed : max(needed, kept))
        let assumption: String =
            unmeasured.isEmpty
            ? ""
            : " The power-off time of \(unmeasured.joined(separator: " and ")) is not measured, so "
                + "\(ClusterTime.text(FencingDelays.assumedPowerOffTime)) is assumed (see forewarn test-fence --help)."
        guard headStart.chooser != nil, race.closestWaits >= needed, !race.hasPacemakerDelays else {
            return Diagnosis(
                race.isCertainlyUnsafe ? .fail : .warn, .fencingDelays, "",
                "In a split both nodes could power each other off: "
                    + (race.hasPacemakerDelays
                        ? "Pacemaker's fencing delays put the fence agents' waits out of step."
                        : "their fencing delays are too close together.") + assumption,
                affects: .crashRecovery, set: settings)
        }
        let outlets: String =
            hasOutlets
            ? " So they could if the outlets are behind a restarting switch that carries all of Corosync's links." : ""
        return Diagnosis(
            .ok, .fencingDelays, "",
            "One node survives a split or a switch restart of an idle cluster. During a move both could be powered off; only a "
                + "quorum device prevents that." + outlets
                + (settings.isEmpty ? "" : " Shorter delays would be safe too.")
                + assumption,
            affects: .crashRecovery, set: settings)
    }
}
