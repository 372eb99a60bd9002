internal import Cluster
internal import HealthModel

/// Constraints and defaults that interfere with moves.
struct ConfigurationCheck {
    let cib: CIBReading

    func diagnoses() -> [Check] {
        leftovers + startupFencing
            + AccessCheck(cib: cib).diagnoses()
    }

    private var startupFencing: [Check] {
        guard !PacemakerBoolean.holds(cib.options["startup-fencing"] ?? "true") else { return [] }
        return [
            Check(
                .warn, .requires, "",
                "startup-fencing is false, so a node that starts alone may run the services while \(cib.isLarge ? "another" : "its peer") still does.",
                affects: .crashRecovery, set: [ClusterSetting(.option, "startup-fencing", "true")])
        ]
    }

    private var leftovers: [Check] {
        let blockers: PlacementBlockers = PlacementBlockers(cib)
        return cib.constraints.locations.compactMap { location in
            let id: String = location.id
            guard id.hasPrefix("cli-"), let resource = location.resources.first else { return nil }
            let node: String? = location.node ?? location.rules.first?.tests.first?.value
            guard !id.hasPrefix("cli-ban-") || node.map(blockers.isObserver) != true else { return nil }
            // Without a node, the command would also remove the resource's other bans.
            let only: String = cib.isLarge ? node.map { " --node \($0.shellWord)" } ?? "" : ""
            return Check(
                .warn, .cliConstraint, id,
                "\(id) is left from a manual move or ban, and overrides an evacuation for \(resource) while it applies.",
                run: ["crm_resource --clear --resource \(resource.shellWord)\(only)"])
        }
    }
}
