internal import Cluster
internal import HealthModel

/// Constraints and defaults that interfere with moves.
struct ConfigurationCheck {
    let cib: CIBReading

    func diagnoses() -> [Diagnosis] {
        leftovers + startupFencing
            + AccessCheck(cib: cib).diagnoses()
    }

    private var startupFencing: [Diagnosis] {
        guard !PacemakerBoolean.holds(cib.options["startup-fencing"] ?? "true") else { return [] }
        return [
            Diagnosis(
                .warn, .requires, "",
                "startup-fencing is false, so a node that starts alone may run the services while \(cib.isLarge ? "another" : "its peer") still does.",
                affects: .crashRecovery, set: [ClusterSetting(.option, "startup-fencing", "true")])
        ]
    }

    private var locations: [XMLTree] { cib.section("constraints").filter { $0.name == "rsc_location" } }

    private var leftovers: [Diagnosis] {
        let blockers: PlacementBlockers = PlacementBlockers(cib)
        return locations.compactMap { location in
            guard let id = location["id"], id.hasPrefix("cli-"), let resource = location["rsc"] else { return nil }
            let node: String? = location["node"] ?? location.descendants("expression").first?["value"]
            guard !id.hasPrefix("cli-ban-") || node.map(blockers.isObserver) != true else { return nil }
            // Without a node, the command would also remove the resource's other bans.
            let only: String = cib.isLarge ? node.map { " --node \($0.shellWord)" } ?? "" : ""
            return Diagnosis(
                .warn, .cliConstraint, id,
                "\(id) is left from a manual move or ban, and overrides an evacuation for \(resource) while it applies.",
                run: ["crm_resource --clear --resource \(resource.shellWord)\(only)"])
        }
    }
}
