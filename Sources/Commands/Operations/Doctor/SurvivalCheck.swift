internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Whether a cluster survives what no BMC helps with: its nodes no longer hear each other, or a BMC dies with its server.
/// Each row is one sentence, and what to run if it is not as it should be.
struct SurvivalCheck {
    let cib: CIBReading
    /// Of this machine; nil where sbd is not installed.
    var sbd: SBDSettings?
    var totem = TotemTimes("") {
        didSet { fencing = FencingConfiguration(cib, hasQuorumDevice: totem.hasQuorumDevice) }
    }
    private(set) var fencing: FencingConfiguration
    /// By path; nil for a disk that has no header of sbd's.
    var disks: [String: SBDDisk?] = [:]
    /// The kernel's names of this machine's: "watchdog0".
    var watchdogs: [String] = []

    /// A quorum device votes for every member; nil if Corosync was not asked.
    var usesQuorumDevice: Bool?
    /// The node that runs most of the workload, if known.
    var busiest: String?
    /// The results of testing the outlets and sbd.
    var fallbackTests: [Check] = []
    var convertsToHeadStart: Bool = false

    init(_ cib: CIBReading) {
        self.cib = cib
        fencing = FencingConfiguration(cib)
    }

    /// Reads the settings of Corosync and sbd on this machine.
    mutating func readHost() {
        sbd = SBDSettings.read()
        totem = .read()
        for device in sbd?.devices ?? [] { disks[device] = SBDDisk.read(device) }
        watchdogs = SBDSettings.watchdogs()
    }

    var allRows: [Check] { disabledFencing + deviceRows }

    /// The devices, delays and timeouts.
    var deviceRows: [Check] { rows(for: fencing.nodes, timeouts: timeouts) }

    /// For setup, which works out the timeouts after all its other changes.
    var deviceRowsWithoutTimeouts: [Check] { rows(for: fencing.nodes, timeouts: []) }

    func rows(for node: String) -> [Check] { disabledFencing + rows(for: [node], timeouts: timeouts) }

    /// Doctor shows the daemon's alarm instead.
    var disabledFencing: [Check] {
        guard !fencing.isEnabled else { return [] }
        let enabled: String = FencingOption.enabled.name(in: cib.options)
        return [
            Check(
                .fail, .fencingDisabled, "", "No node can be fenced: \(enabled) is false.",
                set: [ClusterSetting(.option, enabled, "true")])
        ]
    }

    private var timeouts: [Check] { TimeoutCheck(fencing: fencing).diagnoses() }

    private func rows(for nodes: [String], timeouts: [Check]) -> [Check] {
        let missing: [Check] = unfenceable.map(missingDevice)
        return nodes.flatMap { rows(for: $0, missing: missing, timeouts: timeouts) }.removingDuplicates
    }

    private func rows(for node: String, missing: [Check], timeouts: [Check]) -> [Check] {
        var rows: [Check] = []
        let own: [ConfiguredDevice] = fencing.usableLevels(for: node).joined().compactMap(\.device)
        rows += own.filter { !$0.testSettings.isEmpty }.map {
            Check(
                .warn, .fenceTest, $0.id,
                "The periodic test of \($0.id) can miss a failure: pcmk_list_action is not monitor.",
                set: $0.testSettings)
        }
        rows += missing + pitfalls(for: node, among: own)
        if let race = SplitRace(fencing) {
            let hasVote: Bool? = usesQuorumDevice ?? (totem.hasQuorumDevice ? nil : false)
            rows += SplitCheck(
                fencing: fencing, race: race, hasQuorumDevice: hasVote, busiest: busiest, converts: convertsToHeadStart
            ).diagnoses()
                .map(withTimeouts)
        }
        rows += timeouts
        let outlets: [Check] = OutletCheck(fencing: fencing).diagnoses(of: node)
        if !missing.contains(where: { $0.subject == node }) {
            rows += outlets
            let tested: [Check] = outlets + fallbackTests.filter { $0.subject == node }
            if !tested.contains(where: { $0.status == .fail }) { rows.append(secondWay(to: node)) }
        }
        rows += own.filter { $0.type == "fence_forewarn" && $0.pin == nil }.map {
            Check(
                .warn, .enrolment, $0.id,
                "\($0.id) accepts any BMC at its address, so it could power off another server instead of \(node).",
                run: [ShellCommand("forewarn setup", note: "on \(cib.everyNode)")])
        }
        if let sbd, fencing.runsSBD || !sbd.devices.isEmpty {
            rows += SBDCheck(fencing: fencing, sbd: sbd, totem: totem, disks: disks, watchdogs: watchdogs).diagnoses()
        }
        return rows
    }

    var unfenceable: [String] { fencing.nodes.filter { fencing.usableLevels(for: $0).isEmpty } }

    var outage: OutageEstimate {
        OutageEstimate(fencing: fencing, totem: totem, messageWait: disks.values.compactMap { $0?.messageWait }.max())
    }

    /// `stonith-action=off`, with the timeouts that have to follow it.
    var powerOffSettings: [ClusterSetting] {
        TimeoutCheck(fencing: fencing).carriedToOff + [
            ClusterSetting(.option, FencingOption.action.name(in: cib.options), "off")
        ]
    }

    /// An alarm of the daemon, with the commands that only doctor can work out.
    func diagnosis(of alarm: Alarm) -> Check {
        guard alarm.subject == FencingOption.action.name(in: cib.options) else { return Check(alarm) }
        return withTimeouts(
            Check(
                .warn, CheckCode(alarm.code), alarm.subject, alarm.cause, affects: .evacuation, set: powerOffSettings))
    }

    /// Advice that lengthens fencing must not make it time out, so the timeouts that it needs come first.
    private func withTimeouts(_ row: Check) -> Check {
        guard !row.remedy.settings.isEmpty else { return row }
        var draft: CIBDraft = CIBDraft(cib)
        for setting in row.remedy.settings { draft.apply(setting) }
        guard let changed = try? draft.reading() else { return row }
        let timeouts: [ClusterSetting] = TimeoutCheck(
            fencing: FencingConfiguration(changed, hasQuorumDevice: totem.hasQuorumDevice)
        ).settings
        let rest: [ClusterSetting] = row.remedy.settings.filter { own in
            !timeouts.contains { $0.place == own.place && $0.name == own.name }
        }
        return Check(row.status, row.code, row.subject, row.text, affects: row.affects, set: timeouts + rest)
    }

    private func missingDevice(for node: String) -> Check {
        let refused: [FencingConfiguration.Way] = fencing.ways(to: node).filter { $0.refusal != nil }
        let strangers: [String] = fencing.devices.flatMap(\.targets).filter { name in
            name.prefix { $0 != "." } == node.prefix { $0 != "." }
                && !fencing.nodes.contains { $0.lowercased() == name.lowercased() }
        }
        let reasons: String = refused.map { " \($0.id) does not count: \($0.refusal ?? "")." }.joined()
        return Check(
            .fail, .fenceDevice, node,
            "\(node) has no enabled fence device that can isolate it. "
                + (fencing.isEnabled
                    ? "If it crashes, its services start nowhere."
                    : "If it is lost, its services start elsewhere at once, and may then run twice.")
                + reasons
                + (strangers.isEmpty
                    ? "" : " The devices name \(strangers.listed), which the cluster does not know; correct that."),
            run: refused.isEmpty && strangers.isEmpty
                ? [cib.isLarge ? ShellCommand("forewarn setup", note: "on every node") : "forewarn setup"]
                : refused.flatMap { $0.device?.listRepair ?? [] }
        ).grouped(by: reasons + strangers.joined(separator: " "))
    }

    /// Arrangements that report success too easily, or leave a node locked out.
    private func pitfalls(for node: String, among own: [ConfiguredDevice]) -> [Check] {
        var rows: [Check] = own.filter { $0.kind == .storage && !$0.needsUnfencing }.map {
            Check(
                .warn, .unfencing, $0.id,
                "\($0.id) lacks provides=unfencing, so a node may start services before it has access to the disks again. "
                    + "Setting it can restart the services, so choose a quiet time.",
                run: [ClusterSetting(.meta(of: $0.id), "provides", "unfencing").command])
        }
        let strips: [String] = own.filter { FenceAgentKind.outletAgents.contains($0.type) }.map(\.id)
        if strips.count > 1, fencing.attempts(on: node).first?.level == nil {
            rows.append(
                Check(
                    .warn, .fenceDevice, node,
                    "Pacemaker uses only one of \(strips.listed) to fence \(node). If they feed different power supplies, the node keeps "
                        + "running while it counts as fenced. Put them into one fencing level."))
        }
        return rows
    }

    // MARK: - A second way

    /// A way counts if it needs no BMC, or another one than some other way.
    private func secondWay(to node: String) -> Check {
        let levels: [[FencingConfiguration.Way]] = fencing.usableLevels(for: node)
        // With a disk, a node that still reaches it goes on, whatever the cluster assumes of its watchdog.
        let counted: [[FencingConfiguration.Way]] = levels.filter {
            sbd?.devices.isEmpty ?? true || !$0.contains(where: \.isWatchdog)
        }
        let controllers: [Set<Means>] = counted.map { level in
            Set(level.compactMap(\.device).filter { $0.kind == .bmc }.map { means(to: node, by: $0) })
        }
        if controllers.contains(where: { way in controllers.contains { $0.isDisjoint(with: way) } }) {
            return Check(.ok, .secondLevel, node, "\(node) can be fenced without its BMC.")
        }
        return Check(
            .warn, .secondLevel, if: node,
            "loses its power, its BMC cannot confirm that it is off, and its services start nowhere. Add a "
                + "switched PDU or sbd as a second fencing level.",
            run: [ShellCommand("forewarn setup --help", note: "see --outlet and --sbd")])
    }

    private enum Means: Hashable {
        case address(String)
        case device(String)
    }

    private func means(to node: String, by device: ConfiguredDevice) -> Means {
        device.address(for: node).map { .address($0.controller) } ?? .device(device.id)
    }
}
