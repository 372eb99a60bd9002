internal import HealthModel
internal import LinuxAccess

/// Checks libvirt domains against this host.
package struct DomainCheck {
    private let libvirt: Libvirt
    private let files: HostFiles

    package init(uri: String = "qemu:///system") {
        let tools: SubprocessRunner = SubprocessRunner(directory: "/usr/bin", home: "/")
        libvirt = Libvirt(runner: tools, uri: uri, deadline: .seconds(120))
        files = HostFiles(runner: tools, deadline: .seconds(30))
    }

    /// Why it cannot live-migrate. Completes "it has …".
    package func obstacle(of xml: XMLTree) async -> String? {
        let domain: DomainDefinition = DomainDefinition(xml: xml)
        let summary: GuestInventory.Domain = await MigrationObstacles(of: [domain], libvirt: libvirt, files: files)
            .summary(of: domain)
        return summary.obstacle ?? summary.storageObstacle
    }

    /// Those that exist on a file system of this host's own, and those that do not exist.
    package func unshared(among paths: [String]) async -> Set<String> {
        await files.local(among: paths).union(files.existence(of: paths).filter { !$0.value }.keys)
    }

    /// Why this host could not start each domain, as sentences without their subject. Each question is asked once for all.
    /// - Parameter domains: by their resource ids in `guests`, whose storage and addresses count as present.
    package func lacks(of domains: [String: XMLTree], among guests: ClusterGuests) async -> [String: [String]] {
        let wanted: [String: StartNeeds] = domains.mapValues(StartNeeds.init)
        var survey: HostSurvey = HostSurvey(libvirt: libvirt, files: files)
        await survey.readCapabilities()
        // It has no result only if the files' storage hangs.
        let root: GuestNeed = GuestNeed(kind: .file, name: "/")
        let missing: [GuestNeed: String] = await survey.missing(of: Set(wanted.values.flatMap(\.needs) + [root]))
        var listed: [[String]: [String: Bool]] = [:]
        for (listing, references) in Dictionary(grouping: wanted.values.flatMap(\.references), by: \.listing) {
            listed[listing] = await libvirt.lists(Set(references.map(\.name)), in: listing)
        }
        var hasUEFI: [[String]: Bool] = [:]
        for selection in Set(wanted.values.compactMap(\.uefiSelection)) {
            hasUEFI[selection] = await libvirt.hasUEFI(selection)
        }
        let addresses: [String] = HostAddresses.read() + guests.addresses
        var found: [String: [String]] = [:]
        for (id, start) in wanted {
            var lacks: [String] =
                missing[root] == nil ? ["gets no answer from the storage of its guests; check its mounts"] : []
            for need in start.needs.removingDuplicates where missing[need]?.isEmpty == false {
                let name: String = need.kind == .file ? await files.resolved(need.name) : need.name
                if !guests.brings(need, for: id), !guests.brings(GuestNeed(kind: need.kind, name: name), for: id) {
                    lacks.append(TargetCheck.lack(of: need.kind, need.name))
                }
            }
            for reference in start.references where listed[reference.listing]?[reference.name] == false {
                if reference.listing.count > 1, guests.brings(GuestNeed(kind: .pool, name: ""), for: id) { continue }
                lacks.append(
                    "has no \(reference.kind) \(reference.name); see `virsh \(reference.listing.map(\.shellWord).joined(separator: " "))` there"
                )
            }
            if start.uefiSelection.flatMap({ hasUEFI[$0] }) == false {
                lacks.append("has no UEFI firmware for it; install ovmf or edk2-ovmf there")
            }
            found[id] =
                lacks
                + start.listenAddresses.subtracting(addresses).sorted().map {
                    "does not have the listen address \($0); let the guest listen on 127.0.0.1 or 0.0.0.0, and restart it"
                }
        }
        return found
    }
}
