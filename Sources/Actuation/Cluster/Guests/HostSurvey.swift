internal import HealthModel

/// Builds this node's report. Each round lists the domains; everything else is read on a change or when it is due.
struct HostSurvey: Sendable {
    private static let domainInterval: Duration = .seconds(60)
    private static let needInterval: Duration = .seconds(10)

    /// Keeps its last known domains while libvirt does not answer.
    var inventory: GuestInventory = GuestInventory()

    /// The factor for every interval and deadline of the guest checks.
    let slowdown: Double

    private var libvirt: Libvirt
    private var files: HostFiles
    private var domainsRead: (at: MonotonicInstant, active: [Int: String], configs: [String: String])?
    private var needsCheckedAt: MonotonicInstant?
    /// Hypervisor types, machine types and CPU features.
    private var offered: [GuestNeed.Kind: Set<String>] = [:]
    private var architecture: XMLTree?
    private var models: [String: Set<String>] = [:]

    init(libvirt: Libvirt, files: HostFiles, slowdown: Double = 1) {
        (self.libvirt, self.files, self.slowdown) = (libvirt, files, slowdown)
        self.libvirt.deadline = libvirt.deadline * slowdown
        self.files.deadline = files.deadline * slowdown
    }

    /// - Parameters:
    ///   - configs: resource id to definition file, for the guests on this node.
    ///   - asked: the needs of the other nodes' domains.
    mutating func report(
        configs: [String: String], asked: Set<GuestNeed>, at now: MonotonicInstant
    ) async -> GuestReport {
        // Memory first: a guest that is already using it here must be among the domains.
        var status = HypervisorStatus(freeMiB: files.freeMiB, freeHugeMiB: files.freeHugeMiB)
        let active: [Int: String]
        do {
            active = try await libvirt.activeDomains()
        } catch {
            status.failure = error
            (domainsRead, needsCheckedAt) = (nil, nil)
            return GuestReport(status: status, inventory: inventory)
        }
        let isDue = domainsRead.map { $0.at.age(at: now) >= Self.domainInterval * slowdown } ?? true
        if isDue || domainsRead?.active != active || domainsRead?.configs != configs,
            let definitions = try? await libvirt.definitions(of: active.keys.sorted())
        {
            if isDue { await readCapabilities() }
            let names = await files.domainNames(in: configs.values.sorted())
            inventory.names = configs.compactMapValues { names[$0] }
            await take(definitions, configs: configs)
            domainsRead = (now, active, configs)
        }
        if needsCheckedAt.map({ $0.age(at: now) >= Self.needInterval * slowdown }) ?? true
            || Set(asked.map(\.key)) != Set(inventory.missing.keys)
        {
            let found = await missing(of: asked)
            inventory.missing = asked.reduce(into: [:]) { $0[$1.key] = found[$1] ?? "" }
            needsCheckedAt = now
        }
        return GuestReport(status: status, inventory: inventory)
    }

    mutating func readCapabilities() async {
        guard let capabilities = await libvirt.capabilities() else { return }
        let guests = capabilities.children("guest")
        offered[.hypervisor] = Set(guests.flatMap { $0.descendants("domain") }.compactMap { $0["type"] })
        offered[.machine] = Set(guests.flatMap { $0.descendants("machine") }.map(\.text))
        guard let cpu = capabilities.element(at: ["host", "cpu"]) else { return }
        architecture = cpu.child("arch")
        offered[.cpu] = await modelFeatures(of: cpu).map { CPUFeatures.applying(cpu, to: $0) }
    }

    private mutating func modelFeatures(of cpu: XMLTree) async -> Set<String>? {
        guard let model = cpu.child("model"), let architecture else { return nil }
        if models[model.text] == nil {
            models[model.text] = await libvirt.features(ofModel: model, architecture: architecture)
        }
        return models[model.text]
    }

    /// Publishes only the needs that the same check finds met here, where the guest runs. What the sandbox or a
    /// permission hides from the actuator is therefore never reported as missing on a target.
    private mutating func take(_ definitions: [XMLTree], configs: [String: String]) async {
        var domains: [String: (summary: GuestInventory.Domain, needs: [GuestNeed])] = [:]
        let obstacles: MigrationObstacles = await MigrationObstacles(
            of: definitions.map(DomainDefinition.init), libvirt: libvirt, files: files)
        for xml in definitions {
            guard let name = xml.child("name")?.text else { continue }
            let definition = DomainDefinition(xml: xml)
            // Without its config file on the target, the agent reports a stop there and leaves the migrated guest running.
            let own = configs.filter { id, path in
                inventory.names[id].map { $0 == name } ?? (id == name || path.hasSuffix("/\(name).xml"))
            }
            var needs = definition.needs + own.values.sorted().map { GuestNeed(kind: .file, name: $0) }
            if xml["type"] == "kvm", let cpu = xml.child("cpu"), let host = offered[.cpu],
                let need = CPUFeatures.need(of: cpu, model: await modelFeatures(of: cpu) ?? [], host: host)
            {
                needs.append(need)
            }
            domains[name] = (obstacles.summary(of: definition), needs)
        }
        let met = await missing(of: Set(domains.values.flatMap(\.needs))).filter(\.value.isEmpty)
        inventory.needs = met.keys.reduce(into: [:]) { $0[$1.key] = $1 }
        inventory.domains = domains.mapValues { domain in
            var summary = domain.summary
            summary.needs = domain.needs.filter { met[$0] != nil }.map(\.key)
            return summary
        }
    }

    /// What this host lacks of each need, "" for nothing. A need that cannot be checked has no entry.
    func missing(of needs: Set<GuestNeed>) async -> [GuestNeed: String] {
        let kinds = Set(needs.map(\.kind))
        var present = offered
        if kinds.contains(.link) { present[.link] = files.links }
        if kinds.contains(.device) { present[.device] = files.blockDevices }
        if kinds.contains(.network) { present[.network] = await libvirt.active("net-list") }
        if kinds.contains(.pool) { present[.pool] = await libvirt.active("pool-list") }
        let paths = await files.existence(of: needs.filter { $0.kind == .file }.map(\.name))
        return needs.reduce(into: [:]) { missing, need in
            if need.kind == .file {
                missing[need] = paths[need.name].map { $0 ? "" : need.name }
            } else if let names = present[need.kind] {
                let wanted = need.kind == .cpu ? need.name.split(separator: " ").map(String.init) : [need.name]
                missing[need] = wanted.filter { !names.contains($0) }.joined(separator: ", ")
            }
        }
    }
}
