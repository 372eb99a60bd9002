internal import Cluster
internal import HealthModel

/// What Forewarn has written and no evacuation needs any more.
struct PreferenceCheck {
    let cib: CIBReading

    /// The command that deletes these constraints, or all of Forewarn's.
    static func removal(of ids: [String] = []) -> String {
        let test: String =
            ids.isEmpty
            ? "starts-with(@id,\"\(PreferenceView.idPrefix)\")" : ids.map { "@id=\"\($0)\"" }.joined(separator: " or ")
        return "cibadmin --delete-all --force --xpath " + "//rsc_location[\(test)]".shellWord
    }

    func diagnoses() -> [Check] { kept + leftoverHealth }

    private var kept: [Check] {
        Dictionary(grouping: PreferenceConstraints(cib).views, by: \.from).sorted { $0.key < $1.key }.compactMap {
            node, own in
            let names: [String] = Set(own.flatMap(\.resources)).sorted()
            let fact: String =
                "\(own.map(\.id).listed) keeps \(names.isEmpty ? "new resources" : names.listed) off \(node)"
            let removal: [ShellCommand] = [ShellCommand(Self.removal(of: own.map(\.id)))]
            guard cib.memberNames.contains(node) else {
                return Check(.warn, .preference, node, "\(fact), which has left the cluster.", run: removal)
            }
            guard !cib.isMarked(node), cib.level(of: node).level?.isEvacuation != true else { return nil }
            // An undrain removes those of a drain.
            if cib.isLarge, PacemakerBoolean.holds(cib.permanentAttributes(of: node)["standby"]) { return nil }
            guard cib.level(of: node) != .absent else {
                return Check(
                    .warn, .preference, node,
                    "\(fact), which has published no level. Only its agent in mode act removes that. Otherwise delete it after the repair; services may move back.",
                    run: removal)
            }
            return Check(
                .warn, .preference, node,
                "\(fact), although that is in service again: Pacemaker would move it back. Forewarn removes the constraint once "
                    + "resource-stickiness outweighs your location scores (\(ClusterSetting(.resourceDefault, "resource-stickiness", "VALUE").command); "
                    + "1 is enough without any). Or delete it when the move suits you.", run: removal)
        }
    }

    /// Under the operator's own strategy, a negative value bans the node.
    private var leftoverHealth: [Check] {
        guard !NodeHealthScores.areUsed(in: cib), cib.options["node-health-strategy"] ?? "none" != "none" else {
            return []
        }
        let name: String = NodeHealthScores.attribute
        return cib.nodeNames.filter { node in
            [cib.permanentAttributes(of: node)[name], cib.transientAttributes(of: node)[name]].contains {
                $0?.hasPrefix("-") == true
            }
        }.map {
            Check(
                .fail, .nodeHealth, $0,
                "\(name) is left on \($0), and can keep every resource off it, at the latest after a reboot.",
                run: [
                    cib.isMarked($0)
                        ? ShellCommand("forewarn clear \($0.shellWord)", note: "after the repair")
                        : "forewarn setup --convert-placement"
                ])
        }
    }
}
