package import HealthModel

/// How the CIB holds the `Succession` of one promotable primitive: a ban on its promoted role, the alert that reports
/// its operations, property sets with the absences and the generation, and transient node attributes.
package struct SuccessionRecord {
    static let idPrefix: String = "forewarn-primary-"
    private static let alertPath: String = "/usr/lib/forewarn/promotion-alert"

    package let resource: String
    package let clone: String
    package let kind: DatabaseKind?
    /// It runs under one of Forewarn's resource agents.
    package let isGuarded: Bool
    package private(set) var succession: Succession = Succession()
    private let cib: CIBReading

    /// nil unless `resource` is a primitive in a clone that has one primary.
    package init?(of resource: String, in cib: CIBReading) {
        guard let primitive: Resource = cib.resources[resource], primitive.kind == .primitive,
            let parent: Resource = cib.resources[primitive.unit], parent.kind == .clone, parent.promotedMax == 1
        else { return nil }
        (self.resource, self.clone, self.cib) = (resource, parent.id, cib)
        kind = primitive.agent.database
        isGuarded = primitive.agent.provider == DatabaseKind.guardProvider
        succession.generation = Generation(text: cib.options[generationName])
        let ban: XMLTree? = cib.section("constraints").first { $0["id"] == id }
        succession.lastPrimary = ban?.descendants("expression").first { $0["attribute"] == "#uname" }?["value"]
        succession.distrustsReboot = ban?.descendants("expression").contains { $0["id"] == "\(id)-any" } == true
        for node in cib.memberNames {
            let attributes: [String: String] = cib.transientAttributes(of: node)
            if attributes[followingAttribute] != nil { succession.followers.insert(node) }
            succession.lag[node] = attributes[lagAttribute].map { ReplicaLag(rawValue: $0) ?? .unknown }
            let words: [Substring] = cib.options[absenceName(node)]?.split(separator: " ") ?? []
            if ban != nil, words.count == 2, let since = Int64(words[1]),
                let role = Succession.Absence.Role(rawValue: String(words[0]))
            {
                succession.absences[node] = Succession.Absence(since: since, role: role)
            }
        }
    }

    /// Those that name a last primary.
    package static func all(in cib: CIBReading) -> [SuccessionRecord] {
        cib.constraints.ids.filter { $0.hasPrefix(idPrefix) }.compactMap {
            SuccessionRecord(of: String($0.dropFirst(idPrefix.count)), in: cib)
        }
    }

    /// Those for which Forewarn has a resource agent, whether they run under it or not.
    package static func databases(in cib: CIBReading) -> [SuccessionRecord] {
        cib.primitives.filter { $0.agent.database?.isGuarded == true }.compactMap {
            SuccessionRecord(of: $0.id, in: cib)
        }
    }

    package var generationName: String { "\(resource)-generation" }
    var followingAttribute: String { "\(resource)-promotable" }
    var lagAttribute: String { resource + ReplicaLag.suffix }
    private var id: String { Self.idPrefix + resource }
    private var hasStartBan: Bool { cib.constraints.location("\(id)-alone") != nil }

    package var instances: [String: Succession.Instance] {
        cib.memberNames.reduce(into: [:]) { $0[$1] = instance(on: $1) }
    }

    /// A lag resource is configured for it, and not disabled.
    var isMeasured: Bool {
        cib.primitives.contains { $0.agent.measuresLag && $0.parameters["resource"] == resource && !$0.isDisabled }
    }

    package var primary: String? { instances.first { $0.value == .promoted }?.key }
    package var hasPrimary: Bool { primary != nil }

    /// PAF's promotion fails if a standby has received more WAL, and a restarted primary has received none. So the copies that
    /// may not be promoted stay stopped until it is the primary again.
    private func excludesStandbys(_ succession: Succession) -> Bool {
        guard kind == .pgsqlms, !hasPrimary, let last = succession.lastPrimary else { return false }
        // A change in the middle of a demotion can block the stop of an address that is ordered after it.
        guard hasStartBan || !["demote", "stop"].contains(latestOperation(on: last)?["operation"]) else { return false }
        return [.stopped, .unpromoted].contains(instance(on: last)) && succession.followers.isSubset(of: [last])
    }

    /// Pacemaker does not try again by itself.
    func hasLostElection(on node: String) -> Bool {
        node == succession.lastPrimary && excludesStandbys(succession)
            && cib.operations(of: resource, on: node).contains { $0["exit-reason"]?.contains("best candidate") == true }
    }

    func isStored(_ new: Succession) -> Bool {
        (new.lastPrimary, new.absences, new.distrustsReboot, new.generation, excludesStandbys(new))
            == (
                succession.lastPrimary, succession.absences, succession.distrustsReboot, succession.generation,
                hasStartBan
            )
    }

    /// The stored CIB with the configuration that `new` needs.
    func storing(_ new: Succession) -> XMLTree {
        var tree: XMLTree = cib.stored
        tree.edit(["configuration"]) { configuration in
            func replace(in section: String, _ id: String, with element: XMLTree?) {
                if configuration.child(section) == nil, element != nil {
                    configuration.children.append(XMLTree(name: section))
                }
                configuration.edit([section]) { section in
                    let index: Int = section.children.firstIndex { $0["id"] == id } ?? section.children.count
                    section.children.removeAll { $0["id"] == id }
                    if let element { section.children.insert(element, at: index) }
                }
            }
            let absences: [XMLTree] = new.absences.sorted { $0.key < $1.key }.map { node, absence in
                let pairID: String = "\(id)-absent-\(cib.nodeEntry(node)?["id"] ?? node)"
                let value: String = "\(absence.role.rawValue) \(absence.since)"
                return XMLTree("nvpair", ["id": pairID, "name": absenceName(node), "value": value])
            }
            let promotion: XMLTree? = new.lastPrimary.map {
                ban(id, role: cib.promotedRole, except: $0, distrusting: new.distrustsReboot)
            }
            let start: XMLTree? = new.lastPrimary.map { ban("\(id)-alone", role: nil, except: $0, distrusting: false) }
            replace(in: "constraints", id, with: promotion)
            replace(in: "constraints", "\(id)-alone", with: excludesStandbys(new) ? start : nil)
            replace(in: "alerts", "\(id)-alert", with: new.lastPrimary == nil ? nil : alert)
            replace(
                in: "crm_config", "\(id)-absent",
                with: absences.isEmpty ? nil : XMLTree("cluster_property_set", ["id": "\(id)-absent"], absences))
            let generation: XMLTree? = new.generation.map {
                let pair: XMLTree = XMLTree(
                    "nvpair", ["id": "\(id)-generation-value", "name": generationName, "value": $0.text])
                return XMLTree("cluster_property_set", ["id": "\(id)-generation"], [pair])
            }
            replace(in: "crm_config", "\(id)-generation", with: generation)
        }
        return tree
    }

    private func absenceName(_ node: String) -> String { "\(resource)-left-behind-\(node)" }

    /// One rule, because Pacemaker 3 allows no second one in a location.
    private func ban(_ id: String, role: String?, except primary: String, distrusting: Bool) -> XMLTree {
        var other: XMLTree = XMLTree(
            "expression", ["id": "\(id)-last", "attribute": "#uname", "operation": "ne", "value": primary])
        if distrusting {
            let any: XMLTree = XMLTree(
                "expression", ["id": "\(id)-any", "attribute": "#uname", "operation": "defined"])
            other = XMLTree("rule", ["id": "\(id)-nodes", "score": "0", "boolean-op": "or"], [other, any])
        }
        let behind: XMLTree = XMLTree(
            "expression", ["id": "\(id)-behind", "attribute": followingAttribute, "operation": "not_defined"])
        var rule: XMLTree = XMLTree("rule", ["id": "\(id)-rule", "score": "-INFINITY"], [other, behind])
        rule["role"] = role
        return XMLTree("rsc_location", ["id": id, "rsc": clone], [rule])
    }

    private var alert: XMLTree {
        let name: XMLTree = XMLTree("nvpair", ["id": "\(id)-alert-resource", "name": "resource", "value": resource])
        return XMLTree(
            "alert", ["id": "\(id)-alert", "path": Self.alertPath],
            [
                XMLTree(
                    "select", [:],
                    ((isGuarded ? ["select_fencing", "select_nodes"] : []) + ["select_resources"]).map {
                        XMLTree(name: $0)
                    }),
                XMLTree("instance_attributes", ["id": "\(id)-alert-parameters"], [name]),
            ])
    }

    /// A pending one has the call ID -1.
    private func latestOperation(on node: String) -> XMLTree? {
        cib.operations(of: resource, on: node).filter { $0["operation"] != "monitor" || $0["call-id"] != "-1" }
            .max { UInt(bitPattern: Int($0["call-id"] ?? "") ?? 0) < UInt(bitPattern: Int($1["call-id"] ?? "") ?? 0) }
    }

    private func instance(on node: String) -> Succession.Instance {
        let state: XMLTree? = cib.tree.child("status")?.children("node_state").first { $0["uname"] == node }
        guard state?["join"] == "member", !["offline", "0"].contains(state?["crmd"] ?? "0") else {
            return state?["expected"] == "down" ? .offline : .lost
        }
        let latest: XMLTree? = latestOperation(on: node)
        switch (latest?["operation"], latest?["rc-code"]) {
        case ("promote", "0"), (_, "8"): return .promoted
        case ("promote", _), ("demote", _), ("start", "0"), ("monitor", "0"): return .unpromoted
        default:
            let failures: String? = cib.transientAttributes(of: node)["fail-count-\(resource)#start_0"]
            return Score.points(failures ?? "0") >= Score.infinity ? .unstartable : .stopped
        }
    }
}
