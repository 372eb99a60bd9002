internal import HealthModel

/// Resources that use a mount, a lock manager or libvirt on their own node, and lack the constraint that guarantees it.
struct LocalNeeds {
    let cib: CIBReading

    var faults: [Check] {
        let primitives: [Resource] = cib.primitives.filter { !$0.agent.isFenceDevice }
        var advised: Set<[ShellCommand]> = []
        return (mountFaults(among: primitives) + lockFaults(among: primitives) + libvirtFaults(among: primitives))
            .filter {
                advised.insert($0.remedy.commands.isEmpty ? ["\($0.subject)"] : $0.remedy.commands).inserted
            }
    }

    private var graph: ResourceGraph { cib.graph }

    /// A resource that waits for a mount, or names a path in it, and may be placed on another node.
    private func mountFaults(among primitives: [Resource]) -> [Check] {
        let mounts: [Resource] = primitives.filter {
            ["Filesystem", "ZFS"].contains($0.type) && !$0.isInstance && !$0.isDisabled
        }
        guard !mounts.isEmpty else { return [] }
        let families: [String: [String]] = cib.units.families(among: Set(cib.units.all))
        return primitives.flatMap { user -> [Check] in
            guard !user.isInstance, !user.isDisabled else { return [] }
            let id: String = user.id
            let (unit, paths): (String, [String]) = (user.unit, Array(user.parameters.values))
            let earlier: Set<String> = Set(graph.waits(of: id).map(\.id))
            return mounts.compactMap { mount in
                let (provider, other): (String, String) = (mount.id, mount.unit)
                guard earlier.contains(provider), families[unit]?.contains(other) != true,
                    let directory = Self.directory(of: mount),
                    paths.contains(where: { $0 == directory || $0.hasPrefix(directory + "/") })
                else { return nil }
                let colocation: XMLTree = XMLTree(
                    "rsc_colocation",
                    ["id": "\(unit)-on-\(other)", "score": "INFINITY", "rsc": unit, "with-rsc": other])
                return Check(
                    .ordering, subject: id, affects: .both, "\(id) may start on a node without its files",
                    detail: "it uses \(directory), and no colocation keeps it with \(provider)",
                    remedy: .doctor, commands: [Self.creation(of: colocation)])
            }
        }
    }

    private static func directory(of mount: Resource) -> String? {
        let parameters: [String: String] = mount.parameters
        guard let path = parameters["directory"] ?? parameters["pool"].map({ "/" + $0 }) else { return nil }
        return path.hasSuffix("/") ? String(path.dropLast()) : path
    }

    /// The types of the resources that a primitive cannot start without.
    private static func lockManagers(of primitive: Resource) -> [String] {
        let parameters: [String: String] = primitive.parameters
        return switch primitive.type {
        case "Filesystem" where ["gfs2", "ocfs2"].contains(parameters["fstype"]): ["controld"]
        case "LVM-activate" where parameters["vg_access_mode"] == "lvmlockd": ["lvmlockd"]
        case "LVM-activate" where parameters["vg_access_mode"] == "clvmd": ["clvm"]
        case "lvmlockd", "clvm": ["controld"]
        default: []
        }
    }

    private func lockFaults(among primitives: [Resource]) -> [Check] {
        primitives.flatMap { user -> [Check] in
            Self.lockManagers(of: user).compactMap { type in
                let providers: [String] = primitives.filter { $0.type == type }.map(\.id)
                let id: String = user.id
                guard let provider = providers.first, !user.isDisabled,
                    !graph.waits(of: id).contains(where: { providers.contains($0.id) })
                else { return nil }
                let (first, then): (String, String) = (cib.resources.outermost(provider), cib.resources.outermost(id))
                let order: XMLTree = XMLTree(
                    "rsc_order", ["id": "\(then)-after-\(first)", "first": first, "then": then])
                return Check(
                    .ordering, subject: id, affects: .both,
                    "\(id) may fail to start, or hang when its node is drained",
                    detail: "no order makes it start after \(provider) in \(first), and stop before it",
                    remedy: first == then ? "Put it after \(provider) in \(first)." : .doctor,
                    commands: first == then ? [] : [Self.creation(of: order)])
            }
        }
    }

    /// Pacemaker drops an optional order during a live migration, and stops the daemon under the guest.
    private func libvirtFaults(among primitives: [Resource]) -> [Check] {
        let daemons: [Resource] = primitives.filter {
            $0.agent.standard != "ocf" && ["libvirtd", "virtqemud"].contains($0.type.prefix { $0 != "." })
                && !$0.isDisabled
        }
        guard let daemon: Resource = daemons.first else { return [] }
        return primitives.filter { $0.agent.isGuest && !$0.isDisabled }.compactMap { guest in
            let awaited: Set<String> = graph.outlasting(guest.id)
            guard !daemons.contains(where: { awaited.contains($0.id) }) else { return nil }
            let isSameUnit: Bool = guest.unit == daemon.unit
            let order: XMLTree = XMLTree(
                "rsc_order", ["id": "\(guest.unit)-after-\(daemon.unit)", "first": daemon.unit, "then": guest.unit])
            return Check(
                .ordering, subject: guest.id, affects: .evacuation,
                "\(guest.id) may fail to leave a node that is drained",
                detail: "no mandatory, symmetrical order keeps \(daemon.id) running until the guest has left",
                remedy: isSameUnit ? "Put it after \(daemon.id) in \(daemon.unit)." : .doctor,
                commands: isSameUnit ? [] : [Self.creation(of: order)])
        }
    }

    static func creation(of constraint: XMLTree) -> ShellCommand {
        "cibadmin --create --scope constraints --xml-text \(constraint.serialised.shellWord)"
    }
}
