internal import Cluster
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// Lets a guest start only on the disks that it last wrote to (I10), and never stops one that runs.
///
/// The guest's node writes a change into its own definition, and bans the guest from the others. Each of those lifts its ban
/// once its definition names the same disks.
struct DiskFollower {
    let local: String
    let cluster: ClusterAccess
    var hypervisor: Hypervisor = Hypervisor(deadline: .seconds(30))
    /// Where this node reads a path of the CIB.
    var locate: (String) -> String = { URL(filePath: $0).resolvingSymlinksInPath().path }

    /// - Returns: what was changed, as sentences.
    func follow() async throws -> [String] {
        var said: [String] = []
        for remaining in (0..<4).reversed() {
            do {
                try await follow(cluster.read(), said: &said)
                break
            } catch let error as ClusterError where error.code == .busy && remaining > 0 {
                continue
            }
        }
        return said.removingDuplicates
    }

    private func follow(_ cib: CIBReading, said: inout [String]) async throws {
        // Each instance of a clone has disks of its own.
        let guests: [ManagedGuest] = ManagedGuest.all(in: cib).filter { cib.resources[$0.id]?.isInstance != true }
        let hosted: [String] = guests.filter { $0.isActive(on: local) != false }.map(\.id)
        // Without libvirt, a node can still judge its files.
        let running: [String: XMLTree] =
            hosted.isEmpty ? [:] : (try? await hypervisor.definitions(of: hypervisor.names())) ?? [:]
        var tree: XMLTree = cib.stored
        var changes: [String] = []
        for guest in guests where !isBeingAdopted(guest, in: cib) {
            let old: DiskRecord = DiskRecord(of: guest, in: cib)
            var record: DiskRecord = old
            let file: DomainText? = try? DomainText(GuestFiles.text(locate(guest.definitionFile)) ?? "")
            if let name: String = file?.name ?? old.domain, let live = running[name], hosted.contains(guest.id) {
                record.domain = name
                await follow(guest, as: DomainHardware(live).disks, file: file, &record, cib, said: &said)
            } else {
                judge(file, of: guest, &record, cib)
            }
            // A ban of a migration's target would stop the guest. That node follows the disks when it has arrived.
            guard record != old, !guest.isMigrating else { continue }
            tree = record.written(to: tree)
            changes += record.outdated.subtracting(old.outdated).sorted().map {
                "\(guest.id) does not start on \($0) until the definition there names its current disks."
            }
            changes += old.outdated.subtracting(record.outdated).sorted().map { "\(guest.id) may run on \($0) again." }
        }
        if tree != cib.stored { try await cluster.change(from: cib, to: tree) }
        said += changes
    }

    /// On the guest's node.
    private func follow(
        _ guest: ManagedGuest, as live: [String: String], file: DomainText?, _ record: inout DiskRecord,
        _ cib: CIBReading, said: inout [String]
    ) async {
        let named: [String: String] = file.map { DomainHardware($0.xml).disks } ?? [:]
        // A disk that only the file has, and the guest never had, waits for the next start.
        let stale: Set<String> = Set(live.keys).union((record.disks ?? [:]).keys).filter { named[$0] != live[$0] }
        let hasChanged: Bool = record.disks.map { $0 != live } ?? (file != nil && !stale.isEmpty)
        if let file, !stale.isEmpty {
            do {
                try await save(stale, of: guest, file: file, live: live, keepsPrevious: !record.outdated.isEmpty)
                said.append("\(guest.definitionFile) now names the disks that \(guest.id) writes to.")
                record.unsaved = nil
            } catch {
                said.append("The disks of \(guest.id) were not saved, so Pacemaker no longer manages it. \(error)")
                record.unsaved = local
            }
        } else if file != nil {
            record.unsaved = nil
        } else if hasChanged {
            record.unsaved = local
        }
        record.disks = live
        record.outdated.remove(local)
        guard hasChanged, await !isShared(guest, in: cib) || record.unsaved != nil else { return }
        let nodes: [String] = GuestRecord.all(in: cib).first { $0.resource == guest.id }?.nodes ?? cib.memberNames
        record.outdated.formUnion(nodes.filter { $0 != local && cib.memberNames.contains($0) })
    }

    /// On every other node.
    private func judge(_ file: DomainText?, of guest: ManagedGuest, _ record: inout DiskRecord, _ cib: CIBReading) {
        let states: [Bool?] = cib.onlineMembers.map(guest.isActive)
        if let node: String = record.unsaved, states.allSatisfy({ $0 == false }) {
            record.outdated.insert(node)
            record.unsaved = nil
        }
        guard let file, record.disks != nil else { return }
        if DomainHardware(file.xml).disks == record.disks {
            record.outdated.remove(local)
        } else if guest.isActive(on: local) == false, states.contains(true), !record.isCovered(by: file) {
            // The disks of a stopped guest are the operator's to change.
            record.outdated.insert(local)
        }
    }

    /// - Parameter keepsPrevious: the other nodes still have the definition from before an earlier change. It returns whole
    ///   when its disks do, as after a backup, so that the files agree again.
    private func save(
        _ keys: Set<String>, of guest: ManagedGuest, file: DomainText, live: [String: String], keepsPrevious: Bool
    ) async throws {
        let path: String = locate(guest.definitionFile)
        let previous: DomainText? = try? DomainText(GuestFiles.text(path + NodeFiles.previous) ?? "")
        let new: DomainText
        if let previous, DomainHardware(previous.xml).disks == live,
            try DomainMerge(
                previous,
                disks: Set(DomainHardware(file.xml).parts.keys).union(live.keys).filter { $0.hasPrefix("disk") },
                of: file
            )
            .result.sectionDigests == file.sectionDigests
        {
            new = previous
        } else {
            let running: DomainText = try await hypervisor.definition(of: file.name ?? "", isLive: true)
            new = try DomainMerge(file, disks: keys, of: running).result
        }
        let mode: Any? = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions]
        if !keepsPrevious { try PrivateFile.replace(path + NodeFiles.previous, with: Array(file.text.utf8)) }
        try PrivateFile.replace(path, with: Array(new.text.utf8))
        if let mode { try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: path) }
    }

    /// Every node reads the same file.
    private func isShared(_ guest: ManagedGuest, in cib: CIBReading) async -> Bool {
        await FirmwareFile.unshared(among: [locate(guest.definitionFile)], in: cib).isEmpty
    }

    /// `protect vm` is changing the configuration, and requests a check when it has finished.
    private func isBeingAdopted(_ guest: ManagedGuest, in cib: CIBReading) -> Bool {
        GuestRecord.all(in: cib).contains {
            $0.resource == guest.id && !GuestResources(record: $0, cib: cib).isHandedOver
        }
    }
}
