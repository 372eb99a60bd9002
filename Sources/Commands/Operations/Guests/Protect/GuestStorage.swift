internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Why the other nodes can use a guest's writable disks.
struct GuestStorage: Codable, Equatable {
    /// A cluster resource that the guest has to follow.
    struct Provider: Codable, Hashable {
        let id: String
        let isPromoted: Bool
        /// Only one node at a time can use it, which rules out live migration.
        let isExclusive: Bool
    }

    private static let sharedTypes: Set<String> = [
        "nfs", "nfs4", "cifs", "smb3", "ceph", "fuse.ceph-fuse", "fuse.glusterfs", "gfs2", "ocfs2", "gpfs", "lustre",
        "beegfs",
    ]

    var providers: [Provider] = []
    /// By path, for storage that the cluster does not manage: what must be the same on every node.
    var identities: [String: String] = [:]

    var allowsMigration: Bool { !providers.contains(where: \.isExclusive) }

    /// Without network disks, which every node can reach.
    static func disks(of definition: DomainText) async throws -> [DomainText.Disk] {
        var disks: [DomainText.Disk] = definition.writableDisks.filter { !$0.isNetwork }
        for index in disks.indices {
            guard let volume: [String] = disks[index].volume else { continue }
            let path: String = try await Hypervisor().virsh(["vol-path"] + volume).filter { $0 != "\n" }
            disks[index].path = path
        }
        return disks.filter { $0.path?.hasPrefix("/") != false }
    }

    /// - Returns: false if only this node has the disk.
    mutating func add(_ path: String, cib: CIBReading, run: ProgramRunner) async throws -> Bool {
        let found: [Provider] = try await Self.resources(providing: path, in: cib, run: run).map {
            Self.provider($0, in: cib)
        }
        providers = (providers + found).removingDuplicates
        if found.isEmpty { identities[path] = try await Self.identity(of: path, run: run) }
        return !found.isEmpty || identities[path] != nil
    }

    /// A disk of the same name may be this node's own, with other data.
    func requireSame(as origin: String, run: ProgramRunner) async throws {
        for (path, identity) in identities where (try? await Self.identity(of: path, run: run)) != identity {
            throw OperationsError(
                "\(path) is missing here, or is not the disk that \(origin) uses (\(identity)). Attach the shared storage; for a local disk, start again on \(origin) with --drbd DEVICE."
            )
        }
    }

    private static func provider(_ primitive: Resource, in cib: CIBReading) -> Provider {
        guard let clone: Resource = cib.resources[primitive.unit], clone.kind == .clone else {
            return Provider(id: primitive.id, isPromoted: false, isExclusive: true)
        }
        let isPromoted: Bool = primitive.agent.isDRBD
        return Provider(id: clone.id, isPromoted: isPromoted, isExclusive: isPromoted && clone.promotedMax == 1)
    }

    private static func resources(providing path: String, in cib: CIBReading, run: ProgramRunner) async throws
        -> [Resource]
    {
        func matching(_ types: [String], _ test: ([String: String]) -> Bool) -> [Resource] {
            cib.primitives.filter { types.contains($0.type) && test($0.parameters) }
        }
        guard path.hasPrefix("/dev/") else {
            let point: [Substring]? = try await mount("TARGET", of: path, run: run)?.split(separator: "/")
            return matching(["Filesystem"]) { $0["directory"]?.split(separator: "/") == point }
        }
        var found: [Resource] = []
        for layer in try await layers(of: path, run: run) {
            if layer.kernelName.hasPrefix("drbd") {
                let name: String? = try await DRBDConfiguration(run).resource(
                    withMinor: Int(layer.kernelName.dropFirst(4)))
                let managers: [Resource] = matching(["drbd"]) { $0["drbd_resource"] == name }
                guard !managers.isEmpty else {
                    throw OperationsError(
                        "\(path) is on the DRBD resource \(name ?? layer.kernelName), which the cluster does not manage. Add it as a promotable clone of ocf:linbit:drbd first."
                    )
                }
                return found + managers
            }
            // The device mapper doubles each hyphen of a name.
            let names: [String] = layer.name.replacing("--", with: " ").split(separator: "-").map {
                String($0).replacing(" ", with: "-")
            }
            found += matching(["LVM", "LVM-activate"]) {
                layer.type == "lvm" && $0["vgname"] ?? $0["volgrpname"] == names.first
                    && [nil, names.last].contains($0["lvname"])
            }
        }
        return found
    }

    /// nil for a local disk.
    private static func identity(of path: String, run: ProgramRunner) async throws -> String? {
        guard path.hasPrefix("/dev/") else {
            guard sharedTypes.contains(try await mount("FSTYPE", of: path, run: run) ?? "") else { return nil }
            return "inode " + (try await run.lines(["stat", "--dereference", "--format=%i", path]).joined())
        }
        let drives: [Layer] = try await layers(of: path, run: run).filter { $0.type == "disk" }
        if drives.first?.kernelName.hasPrefix("rbd") == true { return "Ceph RBD" }
        guard !drives.isEmpty, drives.allSatisfy({ !$0.wwn.isEmpty && !["sata", "usb"].contains($0.transport) }) else {
            return nil
        }
        return "WWN " + Set(drives.map(\.wwn)).sorted().joined(separator: " ")
    }

    private static func mount(_ column: String, of path: String, run: ProgramRunner) async throws -> String? {
        try await run.lines(["findmnt", "--target", path, "--noheadings", "--list", "--output", column]).last
    }

    private typealias Layer = (kernelName: String, name: String, type: String, wwn: String, transport: String)

    /// The device and those below it.
    private static func layers(of path: String, run: ProgramRunner) async throws -> [Layer] {
        try await run.lines([
            "lsblk", path, "--inverse", "--raw", "--noheadings", "--output", "KNAME,NAME,TYPE,WWN,TRAN",
        ])
        .map { $0.split(separator: " ", omittingEmptySubsequences: false).map(String.init) }
        .filter { $0.count == 5 }.map { ($0[0], $0[1], $0[2], $0[3], $0[4]) }
    }
}
