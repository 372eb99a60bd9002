internal import Cluster
internal import HealthModel

/// What is left of nodes that were removed from the cluster.
struct DepartedNodes {
    /// Their names stay in the CIB, so that each remaining node can delete its own password files.
    private static let noteName: String = "forewarn-removed"

    let names: [String]
    /// Their fence devices. Setup removes those that it has created or converted and that nothing else refers to.
    let devices: [(node: String, id: String, isRemovable: Bool)]
    private let cib: CIBReading

    /// - Parameter joining: members that the CIB may not list yet.
    init(_ cib: CIBReading, joining: [String] = []) {
        self.cib = cib
        let remote: [String] = cib.primitives.compactMap {
            $0.type == "remote" ? $0.id : $0.ownMeta["remote-node"]
        }
        let known: Set<String> = Set((cib.nodeNames + joining + remote).map { $0.lowercased() })
        let draft: CIBDraft = CIBDraft(cib)
        let targets: Set<String> = Set(ConfiguredDevice.devices(in: cib.tree).flatMap(\.targets))
        devices = targets.filter { !known.contains($0.lowercased()) }.sorted().flatMap { node in
            FenceTask.dedicatedDevices(of: node, in: cib)
                .filter { $0.type == "fence_forewarn" || draft.isRecorded("\($0.id)-place") }
                .map { (node, $0.id, draft.isRecorded($0.id) && !Self.isReferenced($0.id, of: node, in: cib)) }
        }
        var mentioned: [String] = (cib.options[Self.noteName] ?? "").split(separator: " ").map(String.init)
        mentioned += devices.map(\.node) + HostRule.all(in: cib).flatMap(\.hosts)
        mentioned += PreferenceConstraints(cib).views.map(\.from) + NodeReport.authors(in: cib)
        names = Set(mentioned).filter { !known.contains($0.lowercased()) }.sorted()
    }

    /// Setup's password files for these nodes that no remaining resource uses. They may not exist.
    var passwordFiles: [String] {
        let removed: [String?] = devices.filter(\.isRemovable).map(\.id)
        let used: [String] = cib.primitives.filter { !removed.contains($0.id) }.flatMap {
            $0.element.descendants("nvpair")
        }
        .filter { $0["name"]?.hasSuffix("file") == true }.compactMap { $0["value"] }
        return names.filter { !$0.contains("/") }.map(PeerBMCCheck.passwordFile).filter { !used.contains($0) }
    }

    var preferences: [String] { PreferenceConstraints(cib).views.filter { names.contains($0.from) }.map(\.id) }

    static func note(on device: String, of node: String) -> String {
        "\(device) is for \(node), which is not in the cluster. Delete it yourself if you no longer need it."
    }

    /// - Returns: notes on what stays.
    func remove(from draft: inout CIBDraft, keepsPreferences: Bool) -> [String] {
        var notes: [String] = devices.filter { !$0.isRemovable }.map {
            Self.note(on: $0.id, of: $0.node)
        }
        var ids: [String] = keepsPreferences ? [] : preferences
        if keepsPreferences, !preferences.isEmpty {
            notes.append(
                "Removing \(preferences.listed) would move services. At a quiet time, run: \(PreferenceCheck.removal(of: preferences))"
            )
        }
        for (node, id, isRemovable) in devices where isRemovable {
            ids += cib.section("fencing-topology").filter { $0["target"] == node }.compactMap { $0["id"] }
            ids += cib.section("constraints").filter { $0["rsc"] == id }.compactMap { $0["id"] } + [id]
        }
        let kept: [String?] = devices.map(\.id)
        ids += cib.section("constraints").filter { names.contains($0["node"] ?? "") && !kept.contains($0["rsc"]) }
            .compactMap { $0["id"] }.filter(draft.isRecorded)
        for id in ids + names.map({ ConstraintView.drainBan(on: $0) }) {
            draft.discard(id, step: "\(id): remove, because its node has left the cluster")
        }
        for node in names {
            draft.note(NodeReport.noteName(of: node), nil, step: "cluster: remove the recorded checks of \(node)")
        }
        draft.note(
            Self.noteName, names.isEmpty ? nil : names.joined(separator: " "),
            step: "cluster: update the list of removed nodes")
        return notes
    }

    private static func isReferenced(_ id: String, of node: String, in cib: CIBReading) -> Bool {
        func refers(_ element: XMLTree) -> Bool {
            element.attributes.contains { $0.value.split(separator: ",").contains(id[...]) }
                || element.children.contains(where: refers)
        }
        return ["constraints", "fencing-topology", "tags", "acls"].flatMap(cib.section)
            .contains { $0["rsc"] != id && $0["target"] != node && refers($0) }
    }
}
