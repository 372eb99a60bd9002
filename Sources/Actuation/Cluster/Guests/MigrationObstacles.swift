/// What makes libvirt refuse a live migration, including what a domain's XML does not show.
struct MigrationObstacles {
    private var snapshots: Set<String> = []
    private var jobs: Set<Int> = []
    private var localImages: Set<String> = []
    private var refusesVirtiofs: Bool = false

    init(of domains: [DomainDefinition], libvirt: Libvirt, files: HostFiles) async {
        guard !domains.isEmpty else { return }
        snapshots = await libvirt.domainsWithSnapshots() ?? []
        jobs = await libvirt.domainsWithBlockJobs(
            domains.reduce(into: [:]) { disks, domain in
                if let id = Int(domain.xml["id"] ?? "") {
                    disks[id] = domain.writableDisks.compactMap { $0.child("target")?["dev"] }
                }
            })
        localImages = await files.local(among: domains.flatMap(Self.images))
        if domains.contains(where: \.hasVirtiofs) { refusesVirtiofs = await libvirt.isOlder(than: [10, 6]) }
    }

    func summary(of domain: DomainDefinition) -> GuestInventory.Domain {
        var summary: GuestInventory.Domain = domain.summary
        summary.localImage = Self.images(of: domain).first(where: localImages.contains)
        if snapshots.contains(domain.xml.child("name")?.text ?? "") {
            summary.storageObstacle = "a snapshot (see virsh snapshot-list)"
        } else if refusesVirtiofs, domain.hasVirtiofs {
            summary.storageObstacle = "a virtiofs share"
        } else if jobs.contains(Int(domain.xml["id"] ?? "") ?? -1) {
            summary.storageObstacle = GuestInventory.Domain.blockJob
        }
        return summary
    }

    private static func images(of domain: DomainDefinition) -> [String] {
        domain.writableDisks.compactMap { $0.child("source")?["file"] }.filter { !$0.hasPrefix("/dev/") }
    }
}
