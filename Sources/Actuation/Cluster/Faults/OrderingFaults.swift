internal import HealthModel

/// Resources that would start too early in a failover: before their storage is ready, or before the old node is fenced.
struct OrderingFaults {
    /// Types of resource agents that open a block device, in lower case.
    private static let deviceUsers: Set<String> = [
        "filesystem", "lvm", "lvm-activate", "zfs", "iscsilogicalunit", "scstlun", "virtualdomain", "xen", "lustre",
        "raid1", "mdraid", "crypt", "nvmet-namespace",
    ]
    /// Their servers keep two clients apart.
    private static let networkFileSystems: Set<String> = [
        "nfs", "nfs4", "cifs", "smbfs", "ceph", "glusterfs", "lustre",
    ]

    let cib: CIBReading
    let graph: ResourceGraph

    var all: [ReadinessCheck] {
        let primitives: [XMLTree] = cib.primitives.filter { $0["class"] != "stonith" }
        let storage: [XMLTree] = primitives.filter { ["drbd", "lvm", "lvm-activate"].contains(Self.type($0)) }
        return primitives.flatMap { primitive -> [ReadinessCheck] in
            guard let id = primitive["id"] else { return [] }
            let found: [ReadinessCheck] =
                (Self.deviceUsers.contains(Self.type(primitive))
                    ? storage.compactMap { missingOrder(of: id, primitive, after: $0) } : [])
                + [earlyStart(of: id, primitive, among: primitives)].compactMap { $0 }
            let isDisabled: Bool =
                !found.isEmpty && graph.meta("target-role", of: primitive, in: cib)?.lowercased() == "stopped"
            return isDisabled ? [] : found
        }
    }

    private static func type(_ primitive: XMLTree) -> String { primitive["type"]?.lowercased() ?? "" }

    private func missingOrder(of id: String, _ user: XMLTree, after storage: XMLTree) -> ReadinessCheck? {
        guard let provider = storage["id"], provider != id else { return nil }
        let isDRBD: Bool = Self.type(storage) == "drbd"
        let (first, then): (String, String) = (graph.outermost(provider), graph.outermost(id))
        let isColocated: Bool = graph.colocated(with: id).contains(provider)
        guard
            isDRBD
                ? first != provider && first != then && uses(user, drbd: storage, isColocated: isColocated)
                : uses(user, volumeGroup: storage)
        else { return nil }
        let isOrdered: Bool = graph.waits(of: id).contains { $0.id == provider && ($0.isPromotion || !isDRBD) }
        // A volume group may be active on every node, so only DRBD needs the colocation.
        let isApart: Bool = isDRBD && !isColocated && !isInColocation(first)
        guard !isOrdered || isApart else { return nil }
        var constraints: [XMLTree] = []
        if !isOrdered, first != then {
            constraints.append(
                XMLTree(
                    "rsc_order",
                    [
                        "id": "\(then)-after-\(first)", "first": first, "first-action": isDRBD ? "promote" : "start",
                        "then": then, "then-action": "start",
                    ]))
        }
        if isApart {
            // Every schema accepts this name of the role, or converts it.
            let role: String = cib.tree["validate-with"]?.hasPrefix("pacemaker-4") == true ? "Promoted" : "Master"
            constraints.append(
                XMLTree(
                    "rsc_colocation",
                    [
                        "id": "\(then)-on-\(first)", "score": "INFINITY", "rsc": then, "with-rsc": first,
                        "with-rsc-role": role,
                    ]))
        }
        let event: String = isDRBD ? "the promotion of \(first)" : "the activation of \(provider)"
        return ReadinessCheck(
            "ordering", subject: id, affects: .both, "\(id) may fail to start after a failover",
            detail: isOrdered
                ? "no colocation keeps it with the promoted \(first)" : "no order makes it wait for \(event)",
            remedy: constraints.isEmpty ? "Put it after \(provider) in \(first)." : ReadinessCheck.seeDoctor,
            commands: constraints.map { "cibadmin --create --scope constraints --xml-text \($0.serialised.shellWord)" })
    }

    /// A device number does not say which DRBD resource it belongs to, but a colocation or a by-res path does.
    private func uses(_ user: XMLTree, drbd: XMLTree, isColocated: Bool) -> Bool {
        let parameters: [String: String] = CIBReading.parameters(of: user)
        let device: String? = parameters["device"] ?? parameters["path"]
        if let device, device.hasPrefix("/dev/drbd/by-res/") {
            return device.split(separator: "/").dropFirst(3).first.map(String.init)
                == CIBReading.parameters(of: drbd)["drbd_resource"]
        }
        if Self.networkFileSystems.contains(parameters["fstype"] ?? "") { return false }
        guard !isColocated else { return true }
        return device?.hasPrefix("/dev/drbd") == true && cib.primitives.count { Self.type($0) == "drbd" } == 1
            && !isInColocation(graph.outermost(drbd["id"] ?? ""))
    }

    private func uses(_ user: XMLTree, volumeGroup: XMLTree) -> Bool {
        let (own, theirs): ([String: String], [String: String]) = (
            CIBReading.parameters(of: user), CIBReading.parameters(of: volumeGroup)
        )
        guard let device = own["device"] ?? own["path"], let group = theirs["vgname"] ?? theirs["volgrpname"] else {
            return false
        }
        // The device mapper doubles each hyphen of a name.
        func mapped(_ name: String) -> String { name.map { $0 == "-" ? "--" : String($0) }.joined() }
        guard let volume = theirs["lvname"] else {
            let prefix: String = "/dev/mapper/\(mapped(group))-"
            return device.hasPrefix("/dev/\(group)/") || device.hasPrefix(prefix) && !device.hasPrefix(prefix + "-")
        }
        return ["/dev/\(group)/\(volume)", "/dev/mapper/\(mapped(group))-\(mapped(volume))"].contains(device)
    }

    private func isInColocation(_ id: String) -> Bool {
        cib.section("constraints").contains {
            $0.name == "rsc_colocation"
                && ([$0["rsc"], $0["with-rsc"]].contains(id) || ConstraintReading.references(in: $0).contains(id))
        }
    }

    private func skipsFencing(_ primitive: XMLTree) -> String? {
        graph.meta("requires", of: primitive, in: cib).flatMap {
            ["quorum", "nothing"].contains($0.lowercased()) ? $0 : nil
        }
    }

    private func earlyStart(of id: String, _ primitive: XMLTree, among primitives: [XMLTree]) -> ReadinessCheck? {
        guard let requires = skipsFencing(primitive), !["remote", "controld"].contains(Self.type(primitive)) else {
            return nil
        }
        func isCloned(_ id: String) -> Bool { graph.ancestors[id]?.contains { $0.name != "group" } == true }
        let isReplicated: Bool = ReplicationReading.resources(in: cib).contains { $0.primitive == id }
        guard isReplicated || !isCloned(id) else { return nil }
        // What it is ordered after waits for the fencing, unless that already runs on the survivor.
        let waits: Bool = graph.waits(of: id).contains { earlier in
            earlier.isMandatory && (earlier.isPromotion || !isCloned(earlier.id))
                && primitives.contains { $0["id"] == earlier.id && skipsFencing($0) == nil }
                && graph.colocated(with: id).contains(earlier.id)
        }
        guard !waits else { return nil }
        let holdsData: Bool =
            isReplicated
            || Self.deviceUsers.contains(Self.type(primitive))
                && !Self.networkFileSystems.contains(CIBReading.parameters(of: primitive)["fstype"] ?? "")
        let wanted: String =
            ConfiguredDevice.devices(in: cib.tree).contains(where: \.needsUnfencing) ? "unfencing" : "fencing"
        return ReadinessCheck(
            "requires", subject: id, holdsData ? .failed : .degraded, affects: .crashRecovery,
            "\(id) could run on two nodes at once",
            detail: "with requires=\(requires) it starts before a lost node is fenced"
                + (holdsData ? ", which can corrupt its data" : ""),
            remedy: ReadinessCheck.seeDoctor, commands: [ClusterSetting(.meta(of: id), "requires", wanted).command])
    }
}
