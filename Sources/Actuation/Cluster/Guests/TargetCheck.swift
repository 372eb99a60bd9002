internal import HealthModel
internal import LinuxAccess

/// Whether one node can take the guests of another. Both nodes compute it from the same two reports.
struct TargetCheck {
    let layout: GuestLayout
    let source: String
    let target: String
    /// The source's last known domains, however old: an unhealthy source is the one that has to be left.
    let inventory: GuestInventory
    let offer: GuestReport

    /// By resource id.
    /// - Parameter together: the guests that compete for the target's memory; nil for all.
    func verdicts(for guests: [Guest], together: Set<String>? = nil) -> [String: GuestView.Readiness] {
        if let verdict = hostVerdict { return guests.reduce(into: [:]) { $0[$1.id] = verdict } }
        let names: [String: String] = guests.reduce(into: [:]) { $0[$1.id] = domainName(of: $1) }
        let unclaimed = Set(inventory.domains.keys).subtracting(names.values)
        var arriving = Set(
            guests.filter { together?.contains($0.id) ?? true }.compactMap { guest in
                names[guest.id].flatMap { name in
                    let isImmobile = verdict(for: guest, as: name, among: []) != .ready
                    return layout.mayMove(guest, to: target, isImmobile: isImmobile) ? name : nil
                }
            })
        arriving = fitting(guests.filter { arriving.contains(names[$0.id] ?? "") }, names)
        return guests.reduce(into: [:]) { verdicts, guest in
            if let name = names[guest.id] {
                verdicts[guest.id] = verdict(for: guest, as: name, among: arriving)
                return
            }
            // It does not matter which of the remaining domains it is if they all fit, or if there is only one.
            let candidates = unclaimed.map { verdict(for: guest, as: $0, among: arriving.union(unclaimed)) }
            let isSettled = candidates.allSatisfy { $0 == .ready } || candidates.count == 1
            verdicts[guest.id] =
                isSettled
                ? candidates.first ?? unreported(guest)
                : .unknown(
                    "the domain of \(guest.id) cannot be identified, and not every domain on \(source) fits on "
                        + "\(target); name its config file after the domain, or let forewarn-actuator read the file")
        }
    }

    /// Preferences can leave guests behind, so as many move as fit: by priority, then the smallest first.
    private func fitting(_ guests: [Guest], _ names: [String: String]) -> Set<String> {
        let named: [(guest: Guest, name: String)] = guests.compactMap { guest in names[guest.id].map { (guest, $0) } }
        return named.sorted {
            ($1.guest.priority, inventory.domains[$0.name]?.memoryMiB ?? 0, $0.name) < (
                $0.guest.priority, inventory.domains[$1.name]?.memoryMiB ?? 0, $1.name
            )
        }.reduce(into: []) { fitting, next in
            if case .notReady = verdict(for: next.guest, as: next.name, among: fitting) { return }
            fitting.insert(next.name)
        }
    }

    func describe(_ guests: [Guest], in memory: inout GuestMemory) {
        memory.free[target] = [.normal: offer.status.freeMiB, .hugePages: offer.status.freeHugeMiB].compactMapValues(
            \.self)
        for guest in guests {
            guard let name = domainName(of: guest), let domain = inventory.domains[name] else { continue }
            memory.needs[guest.id] = [domain.hugePages == true ? .hugePages : .normal: domain.memoryMiB]
        }
    }

    /// By resource and target. A guest lacks memory only if it does not fit by itself, or no target has any left for it.
    static func verdicts(for guests: [Guest], spreadOver checks: [TargetCheck]) -> [String: [String: GuestView
        .Readiness]]
    {
        var unplaced: Set<String> = Set(guests.map(\.id))
        var found: [String: [String: GuestView.Readiness]] = [:]
        for check in checks {
            let verdicts: [String: GuestView.Readiness] = check.verdicts(for: guests, together: unplaced)
            for (id, verdict) in verdicts { found[id, default: [:]][check.target] = verdict }
            guard checks.count > 1, check.layout.view.serving.contains(where: { $0.name == check.target }) else {
                continue
            }
            unplaced.subtract(
                guests.filter {
                    verdicts[$0.id] == .ready && check.layout.mayMove($0, to: check.target, isImmobile: false)
                }.map(\.id))
        }
        for check in checks where unplaced.count < guests.count {
            for (id, verdict) in check.verdicts(for: guests, together: []) where !unplaced.contains(id) {
                found[id]?[check.target] = verdict
            }
        }
        return found
    }

    /// A migration can complete after Pacemaker has given up on it.
    func hasArrived(_ guest: Guest) -> Bool {
        guard guest.view.failedMigration != nil, let name = domainName(of: guest) else { return false }
        return inventory.domains[name] == nil && offer.inventory.domains[name] != nil
    }

    private var hostVerdict: GuestView.Readiness? {
        guard offer.isCurrent else {
            return .unknown("\(target) has no current libvirt report; check `systemctl status forewarn-actuator` there")
        }
        guard let failure = offer.status.failure else { return nil }
        let cause = Printable.clean(failure.text)
        return failure.isDown
            ? .notReady("libvirt on \(target) does not answer (\(cause)); restart libvirtd or virtqemud there")
            : .unknown(
                "libvirt on \(target) cannot be checked (\(cause)); try `virsh --readonly --connect qemu:///system "
                    + "list` there as the user forewarn-actuator")
    }

    /// libvirt's own definition files are readable by root only, but are named after their domains.
    private func domainName(of guest: Guest) -> String? {
        let file = guest.config?.split(separator: "/").last.map { String($0.dropLast($0.hasSuffix(".xml") ? 4 : 0)) }
        return inventory.names[guest.id]
            ?? [file ?? guest.id, guest.id].first { (inventory.domains[$0] ?? offer.inventory.domains[$0]) != nil }
    }

    private func unreported(_ guest: Guest) -> GuestView.Readiness {
        .unknown("libvirt on \(source) has not reported the domain of \(guest.id) yet")
    }

    private func verdict(for guest: Guest, as name: String, among arriving: Set<String>) -> GuestView.Readiness {
        guard let domain = inventory.domains[name] else { return hasArrived(guest) ? .ready : unreported(guest) }
        if guest.view.failedMigration != nil, offer.inventory.domains[name] != nil {
            let word = PlainWord.holds(name, limit: 255) ? name : "DOMAIN"
            return .notReady(
                "a migration of \(guest.id) is still running; wait for it, or end it with "
                    + "`virsh domjobabort \(word)` on \(source)")
        }
        // Pacemaker restarts a guest whose file system has to move, whatever its allow-migrate.
        let restarts: Bool =
            !guest.migrates
            || domain.localImage.map { layout.brings(GuestNeed(kind: .file, name: $0), for: guest, to: target) } == true
        // A migration that copies the disks is itself a block job.
        let isExcused: Bool =
            restarts || guest.copiesStorage && domain.storageObstacle == GuestInventory.Domain.blockJob
        if guest.migrates, let obstacle = domain.obstacle ?? (isExcused ? nil : domain.storageObstacle) {
            return .notReady(
                "\(guest.id) cannot live-migrate because it has \(Printable.clean(obstacle)); remove that, ban the "
                    + "guest from \(target), or, only if it can start there, let it restart: "
                    + "`crm_resource --resource \(guest.id) --meta "
                    + "--set-parameter allow-migrate --parameter-value false`")
        }
        for key in domain.needs {
            guard let need = inventory.needs[key], let missing = offer.inventory.missing[key], !missing.isEmpty,
                applies(need, to: guest), !layout.brings(need, for: guest, to: target)
            else { continue }
            return .notReady("\(target) \(Self.lack(of: need.kind, Printable.clean(missing)))")
        }
        if !restarts, !guest.ignoresLocalImages, let image = domain.localImage {
            return .notReady(
                "\(guest.id) cannot live-migrate because \(Printable.clean(image)) is on a local file system; move it to shared storage"
            )
        }
        if let shortage = memoryShortage(for: arriving.union([name]), hugePages: domain.hugePages) {
            return .notReady(shortage)
        }
        return domain.needs.allSatisfy { offer.inventory.missing[$0] != nil }
            ? .ready : .unknown("\(target) has not checked the needs of \(guest.id) yet")
    }

    private func applies(_ need: GuestNeed, to guest: Guest) -> Bool {
        switch need.kind {
        // A restart resolves host-model again on the target.
        case .cpu: guest.migrates
        case .network, .pool: !guest.startsResources
        case .file, .device: need.name == guest.config || !(guest.migrates && guest.copiesStorage)
        case .hypervisor, .machine, .link: true
        }
    }

    /// The text leaves out the free amount, which would change the view at every reading.
    private func memoryShortage(for names: Set<String>, hugePages: Bool?) -> String? {
        // A domain that is already migrating in is using the target's memory.
        let domains = names.filter { offer.inventory.domains[$0] == nil }.compactMap { inventory.domains[$0] }
            .filter { $0.hugePages == hugePages }
        let needed = domains.reduce(0) { $0 &+ $1.memoryMiB }
        guard let free = hugePages == true ? offer.status.freeHugeMiB : offer.status.freeMiB, free < needed else {
            return nil
        }
        return "\(target) has less free \(hugePages == true ? "huge-page " : "")memory than the \(needed) MiB that the "
            + "guests of \(source) need together; free memory there, or stop a guest or ban it from \(target)"
    }

    static func lack(of kind: GuestNeed.Kind, _ name: String) -> String {
        switch kind {
        case .hypervisor: "cannot run \(name) domains; run `virt-host-validate qemu` there"
        case .machine: "lacks the machine type \(name); install the same QEMU version on both nodes"
        case .cpu: "lacks the CPU features \(name); give the guest a CPU model that both nodes support"
        case .link: "has no bridge or interface \(name); create it there"
        case .network: "has no active libvirt network \(name); start it there with `virsh net-start`"
        case .pool: "has no active storage pool \(name); start it there with `virsh pool-start`"
        case .file: "has no file \(name); copy it or mount its storage there, or detach it from the guest"
        case .device: "has no block device \(name); activate it there"
        }
    }
}
