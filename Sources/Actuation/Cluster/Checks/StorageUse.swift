/// Which resources open the DRBD devices and volume groups that other resources provide, and what they lack for that.
struct StorageUse {
    struct Gap {
        let provider: String
        let isDRBD: Bool
        let lacksOrder: Bool
        let lacksColocation: Bool
    }

    private let cib: CIBReading
    private let users: [Resource]
    private let drbds: [Resource]
    private let volumeGroups: [Resource]
    private var graph: ResourceGraph { cib.graph }

    init(cib: CIBReading) {
        self.cib = cib
        users = cib.primitives.filter(\.opensDevice)
        drbds = cib.primitives.filter(\.agent.isDRBD)
        volumeGroups = cib.primitives.filter { $0.type == "LVM" || $0.type == "LVM-activate" }
    }

    func gaps(of user: Resource) -> [Gap] {
        guard !drbds.isEmpty || !volumeGroups.isEmpty, user.opensDevice else { return [] }
        let (id, parameters): (String, [String: String]) = (user.id, user.parameters)
        let device: String = parameters["device"] ?? parameters["path"] ?? ""
        // A volume group may be active on every node, so it needs no colocation.
        let volumes: [Gap] = volumeGroups.filter { holds($0, device) }.map(\.id)
            .filter { provider in provider != id && !graph.waits(of: id).contains { $0.id == provider } }
            .map { Gap(provider: $0, isDRBD: false, lacksOrder: true, lacksColocation: false) }
        return volumes + drbds.compactMap { gap(of: id, device: device, on: $0) }
    }

    /// Only a by-res path says which DRBD resource a device belongs to. Otherwise the constraints have to tell.
    private func gap(of id: String, device: String, on drbd: Resource) -> Gap? {
        let provider: String = drbd.id
        guard !drbd.ancestors.isEmpty, let clone: Resource = cib.resources[drbd.unit],
            clone.id != cib.resources.outermost(id)
        else { return nil }
        let isOnDRBD: Bool = device.hasPrefix("/dev/drbd")
        let isFollowed: Bool = hasFollower(clone)
        let isOrdered: Bool = waits(id, for: provider)
        let lacksOrder: Bool
        if device.hasPrefix("/dev/drbd/by-res/") {
            guard
                device.split(separator: "/").dropFirst(3).first.map(String.init)
                    == drbd.parameters["drbd_resource"]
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
            lacksOrder = !isOrdered && (waitsForNone || !users.contains { waits($0.id, for: provider) })
        }
        guard lacksOrder || !isFollowed else { return nil }
        return Gap(provider: provider, isDRBD: true, lacksOrder: lacksOrder, lacksColocation: !isFollowed)
    }

    private func waits(_ id: String, for provider: String) -> Bool {
        graph.waits(of: id).contains { $0.id == provider && $0.isPromotion }
    }

    /// Some colocation names its promoted role, or it is promoted on both nodes.
    private func hasFollower(_ clone: Resource) -> Bool {
        clone.promotedMax != 1
            || cib.constraints.colocations.contains {
                $0.primary == clone.id && $0.primaryRole == .promoted
                    || $0.dependent == clone.id && $0.dependentRole == .promoted
            }
    }

    private func holds(_ volumeGroup: Resource, _ device: String) -> Bool {
        let parameters: [String: String] = volumeGroup.parameters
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
