internal import Cluster
internal import HealthModel

/// Checks a protected guest's new definition on the guest's node, before it replaces the other nodes' working ones.
struct DefinitionProof {
    let resources: GuestResources
    let survey: GuestSurvey
    let local: String
    let cluster: ClusterAccess

    private var record: GuestRecord { resources.record }
    private var name: String { record.name }
    private var files: GuestFiles { GuestFiles(name: name) }

    /// CD images and other read-only files on this node's own storage.
    func requireMedia(of wanted: DomainText, on peers: [String]) async throws {
        let sources: [XMLTree] = wanted.xml.descendants("disk").compactMap { $0.child("source") }
        let paths: Set<String> = Set(
            sources.filter { $0["startupPolicy"] ?? "mandatory" == "mandatory" }.compactMap { $0["file"] })
        for path in paths.subtracting(wanted.writableDisks.compactMap(\.path)).sorted() {
            var storage: GuestStorage = GuestStorage()
            guard (try? await storage.add(path, cib: resources.cib, run: ProgramRunner())) == false else { continue }
            for peer in peers where try await survey.files(on: peer).modified(path) == nil {
                throw OperationsError(
                    "\(peer) has no file \(path), so it could not start \(name). Copy the file there, or eject it (virsh change-media --eject)."
                )
            }
        }
    }

    /// libvirt's objection counts only if it accepts an earlier definition.
    func requireValid(_ wanted: DomainText, unlike earlier: [DomainText]) async throws {
        if let running: String = survey.host.flatMap({ survey.domains[$0]?.fields["UUID"] }),
            wanted.xml.child("uuid")?.text.lowercased() != running
        {
            throw OperationsError(
                "\(files.definition) on \(local) must keep the UUID \(running), by which libvirt finds the guest's state."
            )
        }
        let guests: ClusterGuests = try await ClusterGuests(from: local, in: resources.cib, runner: cluster.runner)
        try await DefinitionCheck.requireStart(of: wanted, as: record.resource, among: guests, on: local)
        guard let objection: String = await Hypervisor().objection(to: wanted), let last: DomainText = earlier.last,
            await Hypervisor().objection(to: last) == nil
        else { return }
        throw OperationsError(
            "libvirt rejects the new definition of \(name) (\(objection)). Correct \(files.definition) on \(local).")
    }

    /// An obstacle that the guest had before, such as a snapshot, is no reason to refuse a change.
    func requireMovable(_ wanted: DomainText, unlike old: [DomainText]) async throws {
        let migrates: Bool = record.storage.allowsMigration
        guard let refusal: String = await Self.whyBound(wanted, migrates: migrates) else { return }
        for earlier in old where await Self.whyBound(earlier, migrates: migrates) == refusal { return }
        // `storage` has the better advice for a disk.
        _ = try await storage(of: wanted, old: old)
        throw OperationsError(refusal)
    }

    /// nil if another node could take the guest.
    static func whyBound(_ domain: DomainText, migrates: Bool) async -> String? {
        let name: String = domain.name ?? ""
        guard !domain.needsHostDevice else {
            return
                "\(name) has a passed-through device (hostdev), which the other nodes do not have. Remove it, or give a USB device startupPolicy='optional'."
        }
        guard migrates, let obstacle: String = await DomainCheck().obstacle(of: domain.xml) else { return nil }
        return "\(name) cannot live-migrate because it has \(obstacle). Remove that first."
    }

    func storage(of wanted: DomainText, old: [DomainText]) async throws -> GuestStorage {
        var storage: GuestStorage = record.storage
        let disks: [DomainText.Disk] = try await GuestStorage.disks(of: wanted)
        storage.identities = storage.identities.filter { disks.map(\.path).contains($0.key) }
        for disk in disks where record.drbd?.volumes.contains(where: { $0.device == disk.path }) != true {
            // The storage of a stopped guest may be inactive.
            if survey.host == nil, old.allSatisfy({ $0.writableDisks.contains(disk) }) { continue }
            guard let path: String = disk.path, try await storage.add(path, cib: resources.cib, run: ProgramRunner())
            else {
                throw OperationsError(
                    "The disk \(disk.target) (\(disk.path ?? "no path")) is local to this node, so no other node could start \(name). Move it to shared storage (virsh blockcopy --pivot), merge a backup's overlay (virsh blockcommit --active --pivot), or detach it."
                )
            }
        }
        return storage
    }
}
