internal import Cluster
internal import HealthModel

/// Edits the fencing levels of one node.
struct FencingLevels {
    /// With a level behind it, a BMC's device gives up on silence and is not run twice: Pacemaker's "retries" count the first
    /// attempt too. Fencing queues behind a monitor, but a higher pcmk_action_limit crashes the fencer of Pacemaker 2.1.5.
    static let handover: KeyValuePairs<String, String> = [
        "contact_timeout": "3", "pcmk_off_retries": "1", "pcmk_reboot_retries": "1", "pcmk_monitor_retries": "1",
    ]

    let node: String

    /// Levels hide every device that they do not name, so each device that fences the node now gets one.
    /// Call it before adding a device.
    func adoptDevices(in draft: inout CIBDraft, hasQuorumDevice: Bool) throws {
        guard levels(in: draft).isEmpty else { return }
        let ways: [FencingConfiguration.Way] = FencingConfiguration(
            try draft.reading(), hasQuorumDevice: hasQuorumDevice
        ).attempts(on: node)
        guard ways.allSatisfy({ $0.level == nil }) else {
            throw OperationsError(
                "The fencing levels of \(node) are set by a pattern or attribute, which a new level would hide. Set them by node name first."
            )
        }
        let unclear: [ConfiguredDevice] = ways.compactMap(\.device).filter {
            $0.needsUnfencing || !$0.kind.isolates || FenceAgentKind.outletAgents.contains($0.type)
        }
        guard unclear.isEmpty else {
            throw OperationsError(
                "Setup cannot tell which fencing level \(unclear.map(\.id).listed) should have. Give \(node) levels first: pcs stonith level add"
            )
        }
        for way in ways.filter({ $0.device?.kind == .bmc }) + ways.filter({ $0.device?.kind != .bmc }) {
            try add([way.id], to: &draft)
        }
    }

    /// - Parameter old: a device whose level this one replaces; otherwise it comes last.
    func add(_ devices: [String], replacing old: String? = nil, to draft: inout CIBDraft) throws(OperationsError) {
        let existing: [XMLTree] = levels(in: draft)
        let replaced: XMLTree? = existing.first { Self.devices(of: $0).contains(old ?? "") }
        if let replaced, let id = replaced["id"] {
            guard draft.hasWritten(replaced) else {
                throw OperationsError(
                    "The fencing level \(id) was changed by hand, so setup does not replace it. Edit it yourself.")
            }
            draft.discard(id)
        }
        let index: Int = replaced.map(Self.index) ?? (existing.map(Self.index).max() ?? 0) + 1
        guard index <= 9 else {
            throw OperationsError("\(node) has no free fencing level: Pacemaker allows 1 to 9. Renumber its levels.")
        }
        let level: XMLTree = XMLTree(
            "fencing-level",
            [
                "id": draft.unusedID("level-\(node)-\(index)"), "target": node, "index": "\(index)",
                "devices": devices.joined(separator: ","),
            ])
        draft.add(level, toSection: "fencing-topology", step: "\(node): fencing level \(index) is \(devices.listed)")
    }

    /// Sets `handover` while a level of setup's follows the BMC, and withdraws it afterwards.
    func planHandover(in draft: inout CIBDraft, fencing: FencingConfiguration) {
        let own: [Int] = levels(in: draft).filter { draft.hasAdded($0["id"] ?? "") }.map(Self.index)
        let ways: [FencingConfiguration.Way] = fencing.usableLevels(for: node).flatMap { $0 }
        let last: Int = ways.compactMap(\.level).filter(own.contains).max() ?? 0
        for device in FenceTask.bmcDevices(of: node, in: fencing.cib) where device.type == "fence_forewarn" {
            guard let level = ways.first(where: { $0.id == device.id })?.level, level < last else {
                Self.withdrawHandover(of: device.id, in: &draft)
                continue
            }
            for (name, value) in Self.handover where device.text(name) == nil {
                draft.apply(ClusterSetting(.parameter(of: device.id), name, value))
            }
        }
    }

    static func withdrawHandover(of device: String, in draft: inout CIBDraft) {
        let pairs: [XMLTree] =
            draft.tree.descendants("primitive").first { $0["id"] == device }?.descendants("nvpair") ?? []
        guard pairs.contains(where: { $0["name"] == "contact_timeout" && draft.isRecorded($0["id"] ?? "") }) else {
            return
        }
        for pair in pairs
        where draft.hasWritten(pair) && handover.contains(where: { $0 == pair["name"] && $1 == pair["value"] }) {
            draft.withdraw(pair["id"] ?? "", label: "\(device): \(pair["name"] ?? "")")
        }
    }

    /// An outlet that stays without its level would count as fencing by itself, and a level that stays would hide the BMC.
    /// - Parameter kept: the devices that an undo leaves in place.
    static func requireUndoable(_ draft: CIBDraft, kept: [XMLTree]) throws(OperationsError) {
        let all: [XMLTree] = draft.tree.descendants("fencing-level")
        let fallbacks: [String] = kept.filter { $0["type"] != "fence_forewarn" }.compactMap { $0["id"] }
        for level in all where draft.hasAdded(level["id"] ?? "") {
            let other: XMLTree? = all.first {
                $0["target"] == level["target"] && index(of: level) == 1 && !draft.hasWritten($0)
            }
            guard let edited = devices(of: level).first(where: fallbacks.contains) ?? other?["id"] else { continue }
            throw OperationsError(
                "\(edited) was changed or added after setup, and is unsafe without setup's fencing levels. Revert or delete it, then repeat the undo."
            )
        }
    }

    private func levels(in draft: CIBDraft) -> [XMLTree] {
        draft.tree.descendants("fencing-level").filter { $0["target"]?.lowercased() == node.lowercased() }
    }
    private static func index(of level: XMLTree) -> Int { level["index"].flatMap { Int($0) } ?? 0 }
    private static func devices(of level: XMLTree) -> [String] {
        (level["devices"] ?? "").split(separator: ",").map(String.init)
    }
}
