internal import HealthModel

/// Resources that use a mount or a lock manager on their own node, and lack the constraint that guarantees it.
struct LocalNeeds {
    let cib: CIBReading
    let graph: ResourceGraph

    var faults: [ReadinessCheck] {
        let primitives: [XMLTree] = cib.primitives.filter { $0["class"] != "stonith" }
        var advised: Set<[String]> = []
        return (mountFaults(among: primitives) + lockFaults(among: primitives)).filter {
            advised.insert($0.commands.isEmpty ? [$0.cause] : $0.commands).inserted
        }
    }

    private func isCloned(_ id: String) -> Bool { graph.ancestors[id]?.contains { $0.name != "group" } == true }

    private func isEnabled(_ primitive: XMLTree) -> Bool {
        graph.meta("target-role", of: primitive, in: cib)?.lowercased() != "stopped"
    }

    /// A resource that waits for a mount, or names a path in it, and may be placed on another node.
    private func mountFaults(among primitives: [XMLTree]) -> [ReadinessCheck] {
        let mounts: [XMLTree] = primitives.filter {
            ["Filesystem", "ZFS"].contains($0["type"]) && !isCloned($0["id"] ?? "") && isEnabled($0)
        }
        guard !mounts.isEmpty else { return [] }
        let units: ResourceUnits = ResourceUnits(cib)
        let families: [String: [String]] = units.families(among: Set(units.elements.keys))
        return primitives.flatMap { user -> [ReadinessCheck] in
            guard let id = user["id"], !isCloned(id), isEnabled(user) else { return [] }
            let (unit, paths): (String, [String]) = (graph.outermost(id), Array(CIBReading.parameters(of: user).values))
            let earlier: Set<String> = Set(graph.waits(of: id).map(\.id))
            return mounts.compactMap { mount in
                guard let provider = mount["id"], earlier.contains(provider),
                    families[unit]?.contains(graph.outermost(provider)) != true,
                    let directory = Self.directory(of: mount),
                    paths.contains(where: { $0 == directory || $0.hasPrefix(directory + "/") })
                else { return nil }
                let other: String = graph.outermost(provider)
                let colocation: XMLTree = XMLTree(
                    "rsc_colocation",
                    ["id": "\(unit)-on-\(other)", "score": "INFINITY", "rsc": unit, "with-rsc": other])
                return ReadinessCheck(
                    .ordering, subject: id, affects: .both, "\(id) may start on a node without its files",
                    detail: "it uses \(directory), and no colocation keeps it with \(provider)",
                    remedy: ReadinessCheck.seeDoctor, commands: [Self.creation(of: colocation)])
            }
        }
    }

    private static func directory(of mount: XMLTree) -> String? {
        let parameters: [String: String] = CIBReading.parameters(of: mount)
        guard let path = parameters["directory"] ?? parameters["pool"].map({ "/" + $0 }) else { return nil }
        return path.hasSuffix("/") ? String(path.dropLast()) : path
    }

    /// The types of the resources that a primitive cannot start without.
    private static func lockManagers(of primitive: XMLTree) -> [String] {
        let parameters: [String: String] = CIBReading.parameters(of: primitive)
        return switch primitive["type"] {
        case "Filesystem" where ["gfs2", "ocfs2"].contains(parameters["fstype"]): ["controld"]
        case "LVM-activate" where parameters["vg_access_mode"] == "lvmlockd": ["lvmlockd"]
        case "LVM-activate" where parameters["vg_access_mode"] == "clvmd": ["clvm"]
        case "lvmlockd", "clvm": ["controld"]
        default: []
        }
    }

    private func lockFaults(among primitives: [XMLTree]) -> [ReadinessCheck] {
        primitives.flatMap { user -> [ReadinessCheck] in
            Self.lockManagers(of: user).compactMap { type in
                let providers: [String] = primitives.filter { $0["type"] == type }.compactMap { $0["id"] }
                guard let id = user["id"], let provider = providers.first, isEnabled(user),
                    !graph.waits(of: id).contains(where: { providers.contains($0.id) })
                else { return nil }
                let (first, then): (String, String) = (graph.outermost(provider), graph.outermost(id))
                let order: XMLTree = XMLTree(
                    "rsc_order", ["id": "\(then)-after-\(first)", "first": first, "then": then])
                return ReadinessCheck(
                    .ordering, subject: id, affects: .both,
                    "\(id) may fail to start, or hang when its node is drained",
                    detail: "no order makes it start after \(provider) in \(first), and stop before it",
                    remedy: first == then ? "Put it after \(provider) in \(first)." : ReadinessCheck.seeDoctor,
                    commands: first == then ? [] : [Self.creation(of: order)])
            }
        }
    }

    private static func creation(of constraint: XMLTree) -> String {
        "cibadmin --create --scope constraints --xml-text \(constraint.serialised.shellWord)"
    }
}
