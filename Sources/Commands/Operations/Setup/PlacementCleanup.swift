internal import Cluster
internal import HealthModel

/// Removes what influences placement: the node health settings of releases 0.1.0 and 0.2.0, and what the agents have written.
struct PlacementCleanup {
    private static let healthOptions: [String: String] = [
        "node-health-strategy": "progressive", "node-health-base": "100000", "node-health-red": "-20000",
        "node-health-yellow": "-500",
    ]
    private static let healthAttribute: String = NodeHealthScores.attribute

    private(set) var draft: CIBDraft
    /// For a conversion, what the operator should know. For an undo, the elements that stay because they were edited.
    private(set) var notes: [String] = []
    /// These belong to attrd, so they are deleted after the patch. A repeated run finds those that are left.
    private var transient: [(node: String, name: String)] = []
    private let cib: CIBReading

    /// From node health to preferences. On a converted cluster it finds only leftover attributes.
    init(converting cib: CIBReading, keepsStickiness: Bool = false) throws {
        (self.cib, draft) = (cib, CIBDraft(cib))
        if NodeHealthScores.areUsed(in: cib) { try removeOptions(keepsStickiness: keepsStickiness) }
        for node in cib.nodeNames where !cib.isMarked(node) { removeAttributes([Self.healthAttribute], of: node) }
    }

    /// Setup's changes and the agents'. An operator's drain stays (I6).
    init(undoing cib: CIBReading) throws {
        (self.cib, draft) = (cib, CIBDraft(cib))
        notes = try draft.undo()
        for preference in PreferenceConstraints(cib).views { draft.withdraw(preference.id, label: preference.id) }
        for node in cib.nodeNames {
            var names: [String] = [
                Self.healthAttribute, HealthLevel.attribute, HealthLevel.markAttribute, SBDRollout.attribute,
            ]
            if cib.hasAgentStandby(node) { names += ["standby", StandbyMark.attributeName] }
            removeAttributes(names, of: node)
        }
    }

    /// A conversion that moves nothing. Setup's stickiness stays if that needs it.
    static func provenConversion(of cib: CIBReading, runner: any CommandRunner) async throws -> PlacementCleanup {
        if NodeHealthScores.areUsed(in: cib) { try requireNoEvacuation(in: cib) }
        let complete: PlacementCleanup = try PlacementCleanup(converting: cib)
        if complete.steps.isEmpty { return complete }
        if (try? await complete.prove(runner: runner, withFailover: true)) != nil { return complete }
        let cautious: PlacementCleanup = try PlacementCleanup(converting: cib, keepsStickiness: true)
        try await cautious.prove(runner: runner, withFailover: true)
        return cautious
    }

    /// Nothing would keep workload off the node afterwards. An agent that only observes cannot end the evacuation either.
    private static func requireNoEvacuation(in cib: CIBReading) throws(OperationsError) {
        for node in cib.memberNames {
            let lifetimes: [String] = [
                ("reboot", cib.transientAttributes(of: node)), ("forever", cib.permanentAttributes(of: node)),
            ].filter { AttributeReading(value: $0.1[healthAttribute]).isMark }.map(\.0)
            guard !lifetimes.isEmpty else { continue }
            let removals: [String] = lifetimes.map {
                "crm_attribute -N \(node.shellWord) -n '\(healthAttribute)' -l \($0) -D"
            }
            throw OperationsError(
                "\(node) is evacuated, and converting would end that. Repair it, run forewarn clear there, and try again "
                    + "after this command, which may move services back: \(removals.joined(separator: "; "))")
        }
    }

    var steps: [String] { draft.steps + transient.map { "\($0.node): transient \($0.name): remove" } }

    func result() throws -> CIBReading {
        try CIBReading(transient.reduce(draft.tree) { try PreviewEdit.removing($1.name, from: $1.node, in: $0) })
    }

    /// The state between the patch and the last deletion must be harmless too.
    func prove(runner: any CommandRunner, withFailover: Bool = false) async throws {
        let proof: ChangeProof = try ChangeProof(from: cib, to: result(), runner: runner)
        try await proof.requireNoDisruption()
        if !transient.isEmpty {
            try await ChangeProof(from: cib, to: draft.reading(), runner: runner).requireNoDisruption()
        }
        if withFailover { try await proof.requireFailover(of: cib.memberNames) }
    }

    func apply(to cluster: ClusterAccess) async throws {
        if !draft.steps.isEmpty { try await cluster.change(from: cib, to: draft.tree) }
        for (node, name) in transient { try await cluster.deleteTransient(name, of: node) }
    }

    private mutating func removeOptions(keepsStickiness: Bool) throws {
        let options: [XMLTree] = cib.section("crm_config").flatMap(\.children).filter {
            Self.healthOptions[$0["name"] ?? ""] != nil
        }
        // Without any record, they were set by following the manual.
        let isManual: Bool = !options.contains { draft.isRecorded($0["id"] ?? "") }
        for pair in options {
            guard let id = pair["id"], let name = pair["name"] else { continue }
            if name == "node-health-base"
                || pair["value"] == Self.healthOptions[name] && (isManual || draft.isRecorded(id))
            {
                draft.withdraw(id, label: "cluster: \(name)")
            }
        }
        for rule in cib.section("constraints") where rule.child("rule") != nil && !SetupElements.isEdited(rule) {
            if let id = rule["id"], HostRule.read(rule) == nil, draft.isRecorded(id) { draft.withdraw(id, label: id) }
        }
        for pair in cib.section("rsc_defaults").flatMap(\.children)
        where pair["name"] == "resource-stickiness" && pair["value"] == "1000" {
            guard let id = pair["id"], draft.isRecorded(id) else { continue }
            if keepsStickiness {
                notes.append("resource-stickiness stays 1000, because services would move without it.")
            } else {
                draft.withdraw(id, label: "resource defaults: resource-stickiness")
            }
        }
        let others: Set<String> = Set(cib.nodeNames.flatMap { cib.transientAttributes(of: $0).keys })
            .filter { $0.hasPrefix("#health") && $0 != Self.healthAttribute }
        if !others.isEmpty, try draft.reading().options["node-health-strategy"] == nil {
            notes.append(
                "\(others.sorted().listed) will have no effect until you set a node-health-strategy of your own.")
        }
    }

    private mutating func removeAttributes(_ names: [String], of node: String) {
        for pair in cib.section("nodes").first(where: { $0["uname"] == node })?.descendants("nvpair") ?? [] {
            if let id = pair["id"], let name = pair["name"], names.contains(name) {
                draft.withdraw(id, label: "\(node): \(name)")
            }
        }
        transient += names.filter { $0 != "standby" && cib.transientAttributes(of: node)[$0] != nil }.map { (node, $0) }
    }
}
