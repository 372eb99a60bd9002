/// Which resources open the DRBD devices and volume groups that other resources provide, and what they lack for that.
struct StorageUse {
    struct Gap {
        let provider: String
        let isDRBD: Bool
        let lacksOrder: Bool
        let lacksColocation: Bool
    }

    /// Types of resource agents that open a block device, in lower case.
    private static let deviceUsers: Set<String> = [
        "filesystem", "lvm", "lvm-activate", "zfs", "iscsilogicalunit", "scstlun", "virtualdomain", "xen", "lustre",
        "raid1", "mdraid", "crypt", "nvmet-namespace",
    ]
    /// Their servers keep two clients apart.
    private static let networkFileSystems: Set<String> = [
        "nfs", "nfs4", "cifs", "smbfs", "ceph", "glusterfs", "lustre",
    ]

    private let cib: CIBReading
    private let graph: ResourceGraph
    private let users: [XMLTree]
    private let drbds: [XMLTree]
    private let volumeGroups: [XMLTree]

    init(cib: CIBReading, graph: ResourceGraph) {
        (self.cib, self.graph) = (cib, graph)
        let primitives: [XMLTree] = cib.primitives
        users = primitives.filter(Self.opensDevice)
        drbds = primitives.filter { $0["type"] == "drbd" }
        volumeGroups = primitives.filter { $0["type"] == "LVM" || $0["type"] == "LVM-activate" }
    }

    static func opensDevice(_ primitive: XMLTree) -> Bool {
        deviceUsers.contains(primitive["type"]?.lowercased() ?? "")
            && !networkFileSystems.contains(CIBReading.parameters(of: primitive)["fstype"] ?? "")
    }

    func gaps(of user: XMLTree) -> [Gap] {
        guard !drbds.isEmpty || !volumeGroups.isEmpty, Self.opensDevice(user), let id = user["id"] else { return [] }
        let parameters: [String: String] = CIBReading.parameters(of: user)
        let device: String = parameters["device"] ?? parameters["path"] ?? ""
        // A volume group may be active on every node, so it needs no colocation.
        let volumes: [Gap] = volumeGroups.filter { holds($0, device) }.compactMap { $0["id"] }
            .filter { provider in provider != id && !graph.waits(of: id).contains { $0.id == provider } }
            .map { Gap(provider: $0, isDRBD: false, lacksOrder: true, lacksColocation: false) }
        return volumes + drbds.compactMap { gap(of: id, device: device, on: $0) }
    }

    /// Only a by-res path says which DRBD resource a device belongs to. Otherwise the constraints have to tell.
    private func gap(of id: String, device: String, on drbd: XMLTree) -> Gap? {
        guard let provider = drbd["id"], let clone = graph.ancestors[provider]?.last, clone["id"] != graph.outermost(id)
        else { return nil }
        let isOnDRBD: Bool = device.hasPrefix("/dev/drbd")
        let isFollowed: Bool = hasFollower(clone)
        let isOrdered: Bool = waits(id, for: provider)
        let lacksOrder: Bool
        if device.hasPrefix("/dev/drbd/by-res/") {
            guard
                device.split(separator: "/").dropFirst(3).first.map(String.init)
                    == CIBReading.parameters(of: drbd)["drbd_resource"]
            else {
                return nil
            }
            lacksOrder = !isOrdered
        } else {
            guard
                graph.isDirectlyTied(id, to: provider)
                    || isOnDRBD && (graph.colocated(with: id).contains(provider) || drbds.count == 1 && !isFollowed)
            else { return nil }
            let waitsForNone: Bool = isOnDRBD && !graph.waits(of: id).contains(where: \.isPromotion)
            lacksOrder = !isOrdered && (waitsForNone || !users.contains { waits($0["id"] ?? "", for: provider) })
        }
        guard lacksOrder || !isFollowed else { return nil }
        return Gap(provider: provider, isDRBD: true, lacksOrder: lacksOrder, lacksColocation: !isFollowed)
    }

    private func waits(_ id: String, for provider: String) -> Bool {
        graph.waits(of: id).contains { $0.id == provider && $0.isPromotion }
    }

    /// Some colocation names its promoted role, or it is promoted on both nodes.
    private func hasFollower(_ clone: XMLTree) -> Bool {
        let (id, roles): (String, [String?]) = (clone["id"] ?? "", ["Promoted", "Master"])
        return CIBReading.meta("promoted-max", of: clone) ?? CIBReading.meta("master-max", of: clone) ?? "1" != "1"
            || cib.section("constraints").contains { colocation in
                colocation.name == "rsc_colocation"
                    && (["rsc", "with-rsc"].contains {
                        colocation[$0] == id && roles.contains(colocation["\($0)-role"])
                    }
                        || colocation.children.contains {
                            roles.contains($0["role"]) && ConstraintReading.references(in: $0).contains(id)
                        })
            }
    }

    private func holds(_ volumeGroup: XMLTree, _ device: String) -> Bool {
        let parameters: [String: String] = CIBReading.parameters(of: volumeGroup)
        guard let group = parameters["vgname"] ?? parameters["volgrpname"] else { return false }
        // The device mapper doubles each hyphen of a name.
        func mapped(_ name: String) -> String { name.map { $0 == "-" ? "--" : String($0) }.joined() }
        guard let volume = parameters["lvname"] else {
            let prefix: String = "/dev/mapper/\(mapped(group))-"
            return device.hasPrefix("/dev/\(group)/") || device.hasPrefix(prefix) && !device.hasPrefix(prefix + "-")
        }
        return ["/dev/\(group)/\(volume)", "/dev/mapper/\(mapped(group))-\(mapped(volume))"].contains(device)
    }
}
