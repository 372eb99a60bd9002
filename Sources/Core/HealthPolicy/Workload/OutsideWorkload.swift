internal import HealthModel

/// The guests and addresses that nodes have although Pacemaker does not run them there.
struct OutsideWorkload {
    /// Types of resource agents and services that a guest's disks can depend on, in lower case.
    private static let storage: Set<String> = [
        "filesystem", "lvm", "lvm-activate", "lvmlockd", "clvm", "controld", "o2cb", "drbd", "zfs", "raid1", "mdraid",
        "crypt", "iscsi", "rbd", "lustre", "vdo-vol", "sg_persist", "mpathpersist", "libvirtd", "virtqemud",
    ]

    let view: ClusterView

    /// Pacemaker kills what keeps a file system busy, and fences a node that cannot release a device.
    /// - Parameter isUrgent: the node is about to stop or can corrupt data, which is worse.
    /// - Returns: nil if the change endangers no such guest.
    func objection(to change: PlacementPreview, on node: String, isUrgent: Bool) -> GateAnswer? {
        guard let member: NodeView = view.node(named: node) else { return nil }
        let strays: [String] = (member.strays ?? [:]).filter { isGuest($0.key) }.values.sorted()
        let guests: [String] = ((member.outsideGuests ?? []) + strays).removingDuplicates
        guard !guests.isEmpty else { return nil }
        let stopped: [String] = change.leaving.filter {
            $0.node == node && Self.storage.contains(type(of: $0.resource))
        }
        .map(\.resource).removingDuplicates
        guard !stopped.isEmpty else { return nil }
        let risk: String =
            "stopping \(stopped.listed) on \(node) could kill the guests that run there outside the cluster (\(guests.listed))"
        return isUrgent
            ? GateAnswer(.outsideGuestsSafe, .yes, "\(risk), but staying is the greater risk")
            : GateAnswer(
                .outsideGuestsSafe, .no,
                "\(risk); shut them down, or protect them. If they do not use that storage, run "
                    + "forewarn drain \(node) --skip-check \(GateQuestion.outsideGuestsSafe.rawValue)")
    }

    var alarms: [Alarm] {
        view.nodes.filter(\.online).flatMap { node in
            let strays: [Alarm] = (node.strays ?? [:]).sorted(by: <).map { alarm(of: $0, named: $1, on: node.name) }
            let guests: [String] = (node.outsideGuests ?? []).filter { node.strays?.values.contains($0) != true }
            guard !guests.isEmpty else { return strays }
            let moving: [String] = view.workload(on: node.name).map(\.id).filter { Self.storage.contains(type(of: $0)) }
            guard moving.isEmpty else {
                return strays + [
                    Alarm(
                        .guestOutsideCluster, subject: node.name, .critical,
                        "\(node.name) runs guests outside the cluster: \(guests.listed). Moving \(moving.listed) could kill them, so "
                            + "\(node.name) is evacuated only when it is about to stop or can corrupt data. Shut them down, or run "
                            + "forewarn protect vm with each name there")
                ]
            }
            return strays + [
                Alarm(
                    .guestOutsideCluster, subject: node.name, .warning,
                    "\(node.name) runs guests outside the cluster: \(guests.listed). They do not fail over, and are shut "
                        + "down before a planned power-off. To protect one, run forewarn protect vm with its name there"
                )
            ]
        }
    }

    private func alarm(of resource: String, named name: String, on node: String) -> Alarm {
        let hosts: [String] = view.resources.filter { $0.id == resource }.flatMap(\.nodes).filter { $0 != node }
        let place: String = hosts.isEmpty ? "does not run it" : "runs it on \(hosts.listed)"
        let refresh: String = "crm_resource --refresh --resource \(resource.shellWord)"
        let (message, remedy): (String, String) =
            !isGuest(resource)
            ? (
                "\(node) has the address \(name) of \(resource), but the cluster \(place). Remove it on \(node) before any cleanup",
                "ip address flush to \(name.shellWord)"
            )
            : (
                "The guest \(name) runs on \(node), but the cluster \(place). Run virsh list on each node. If two list it, they "
                    + "destroy its disk: end one at once with virsh destroy, and check the guest's file systems. If only one "
                    + "lists it, the cluster has to look again", refresh
            )
        return Alarm(.runsTwice, subject: "\(node)/\(resource)", .critical, message, remedy: remedy, affects: .both)
    }

    private func isGuest(_ resource: String) -> Bool { type(of: resource) == "virtualdomain" }

    private func type(of resource: String) -> String {
        let id: Substring = resource.prefix { $0 != ":" }
        let agent: String? = view.resources.first { $0.id.prefix { $0 != ":" } == id }?.agent
        return agent?.split(separator: ":").last?.prefix { $0 != "." }.lowercased() ?? ""
    }
}
