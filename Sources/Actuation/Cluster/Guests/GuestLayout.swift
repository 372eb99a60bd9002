internal import HealthModel

/// The guests of one observation, and what Pacemaker would move with them.
struct GuestLayout: Sendable {
    private static let blockAgents: Set<String> = [
        "LVM", "LVM-activate", "drbd", "iscsi", "Raid1", "mdraid", "crypt", "rbd", "ZFS",
    ]
    /// Agents that provide neither storage nor a network.
    private static let inertAgents: Set<String> = ["VirtualDomain", "IPaddr", "IPaddr2", "IPv6addr", "MailTo", "ping"]

    let guests: [Guest]
    let view: ClusterView
    /// The guests whose move would be a restart on other disks than they write to now.
    private(set) var unsafeToRestart: Set<String> = []
    /// By resource: the names that its domain may have in libvirt.
    private(set) var domainNames: [String: [String]] = [:]
    private let checked: GuestChecks
    private let checkRequest: String?
    private var outdated: [String] = []
    /// Filesystem resource id to mount point.
    private var mounts: [String: [Substring]] = [:]
    /// The members of each group, colocation and ordering.
    private var ties: [Set<String>] = []

    /// nil without guests.
    init?(cib: CIBReading, view: ClusterView) {
        guests = GuestReading(cib: cib, resources: view.resources).guests()
        guard !guests.isEmpty else { return nil }
        self.view = view
        checkRequest = cib.transientAttributes(of: view.localNode)[GuestChecks.request]
        checked = GuestChecks(of: view.localNode, in: cib)
        for guest in ManagedGuest.all(in: cib) {
            domainNames[guest.id] = guest.domainNames
            let bans: [String] = view.constraints.filter {
                $0.id.hasPrefix(GuestChecks.outdatedPrefix) && $0.resources.contains(guest.id)
            }.compactMap(\.node).filter { view.node(named: $0)?.online == true }
            outdated += bans.map { "\(guest.id) on \($0) lacks \(guest[.disks] ?? "")" }
            if guest[.unsaved] != nil {
                outdated.append("\(guest.id) is unsaved on \(guests.first { $0.id == guest.id }?.source ?? "no node")")
            }
        }
        for guest in guests where guest.source == view.localNode {
            guard let own: [String] = checked.entries[guest.id]?.state, !own.isEmpty else { continue }
            for peer in view.peers {
                guard let copy = GuestChecks(of: peer.name, in: cib).entries[guest.id]?.state, copy != own else {
                    continue
                }
                outdated.append("\(guest.id) on \(peer.name) has \(copy)")
            }
        }
        for case (let source?, let own) in Dictionary(grouping: guests.filter { !$0.migrates }, by: \.source) {
            let checks: GuestChecks = GuestChecks(of: source, in: cib)
            unsafeToRestart.formUnion(own.map(\.id).filter { checks.entries[$0]?.hasUnsavedDisks == true })
        }
        for primitive in cib.primitives where primitive.type == "Filesystem" {
            mounts[primitive.id] = primitive.parameters["directory"]?.split(separator: "/")
        }
        ties = Set(view.resources.compactMap(\.group)).map { Set(cib.resources.members(of: $0)) }
        let links: [(id: String, ends: [String])] =
            cib.constraints.colocations.filter { $0.score > 0 }.map { ($0.id, [$0.dependent, $0.primary]) }
            + cib.constraints.orderings.map { ($0.id, [$0.first, $0.then]) }
        ties += Dictionary(grouping: links, by: \.id).values.map {
            Set($0.flatMap(\.ends).flatMap(cib.resources.members))
        }
    }

    /// A guest that has not been checked here; one that has moved, because libvirt then deletes the source's TPM state;
    /// a node with an old definition or firmware state; DRBD's ban of this node; and a request of `forewarn protect vm`.
    var reasonsToCheckHost: Set<String> {
        let settled: Set<String> = Set(view.resources.filter { $0.role == "Started" && $0.nodes.count == 1 }.map(\.id))
        let unchecked: [String] = guests.map(\.id).filter { checked.entries[$0] == nil }
        let places: [String] = guests.filter { settled.contains($0.id) && checked.entries[$0.id]?.state != [] }
            .map { "\($0.id) on \($0.source ?? "")" }
        let bans: [ConstraintView] = view.constraints.filter {
            $0.node == view.localNode && $0.id.hasPrefix("drbd-fence-by-handler-")
        }
        return Set(unchecked + places + outdated + bans.map(\.id) + [checkRequest].compactMap(\.self))
    }

    /// False if the guest is unmanaged, or a location constraint keeps it, or a resource it follows, off the target.
    /// - Parameter isImmobile: the target could not take it even by itself.
    func mayMove(_ guest: Guest, to target: String, isImmobile: Bool) -> Bool {
        let state = view.resources.first { $0.id == guest.id }
        guard state?.managed != false || guest.view.failedMigration != nil else { return false }
        return mayRun(guest, on: target, isImmobile: isImmobile)
    }

    /// By its constraints alone.
    func mayRun(_ guest: Guest, on target: String, isImmobile: Bool = false) -> Bool {
        let state: ResourceView? = view.resources.first { $0.id == guest.id }
        let leaders = view.constraints.filter { $0.kind == .together && $0.resources.contains(guest.id) }
        let group = view.resources.filter { $0.group != nil && $0.group == state?.group }.map(\.id)
        let bound = Set([guest.id] + group + leaders.compactMap(\.other))
        return !view.constraints.contains { constraint in
            guard !bound.isDisjoint(with: constraint.resources) else { return false }
            return switch constraint.kind {
            case .ban: constraint.node == target
            // A standby moves a guest that only prefers its node, unless it cannot leave at all.
            case .prefer: constraint.node == guest.source && isImmobile
            case .apart: view.resources.contains { $0.id == constraint.other && $0.nodes.contains(target) }
            case .stickiness, .together: false
            }
        }
    }

    /// Whether a resource that Pacemaker has yet to start or promote on the target may provide the need.
    func brings(_ need: GuestNeed, for guest: Guest, to target: String) -> Bool {
        let there = Set(view.resources.filter { $0.nodes.contains(target) }.map { [$0.id, $0.role] })
        let tied = resources(tiedTo: guest.id)
        return view.resources.contains { resource in
            let type = String(resource.agent.split(separator: ":").last ?? "")
            guard resource.nodes.contains(guest.source ?? ""), !there.contains([resource.id, resource.role]),
                !Self.inertAgents.contains(type)
            else { return false }
            let isStorage = type == "Filesystem" || Self.blockAgents.contains(type)
            switch need.kind {
            case .file:
                return tied.contains(resource.id) || type == "ZFS"
                    || mounts[resource.id].map { need.name.split(separator: "/").starts(with: $0) } == true
            case .device, .pool: return tied.contains(resource.id) || isStorage
            case .link, .network: return tied.contains(resource.id) && !isStorage
            case .hypervisor, .machine, .cpu: return false
            }
        }
    }

    /// The same for a start on this node, also of a guest that is stopped.
    /// - Parameter need: a file must be named without symbolic links.
    func bringsHere(_ need: GuestNeed, for guest: Guest) -> Bool {
        let here: Set<String> = Set(view.resources.filter { $0.nodes.contains(view.localNode) }.map(\.id))
        let tied: Set<String> = resources(tiedTo: guest.id)
        return view.resources.contains { resource in
            let type: String = String(resource.agent.split(separator: ":").last ?? "")
            guard !here.contains(resource.id), !Self.inertAgents.contains(type) else { return false }
            let isStorage: Bool = type == "Filesystem" || Self.blockAgents.contains(type)
            let isOther: Bool = !isStorage && tied.contains(resource.id)
            switch need.kind {
            case .file:
                return isOther || type == "ZFS"
                    || mounts[resource.id].map { need.name.split(separator: "/").starts(with: $0) } == true
            case .device, .pool: return isOther || isStorage
            case .link, .network: return isOther
            case .hypervisor, .machine, .cpu: return false
            }
        }
    }

    private func resources(tiedTo id: String) -> Set<String> {
        var tied: Set<String> = [id]
        var known = 0
        while known != tied.count {
            known = tied.count
            for tie in ties where !tied.isDisjoint(with: tie) { tied.formUnion(tie) }
        }
        return tied
    }
}
