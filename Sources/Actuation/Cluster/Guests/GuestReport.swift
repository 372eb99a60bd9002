/// Something that a guest uses on its host, and so needs on a target.
struct GuestNeed: Codable, Hashable, Sendable {
    enum Kind: String, Codable, Sendable {
        case hypervisor, machine, cpu, link, network, pool, file, device
    }

    var kind: Kind
    /// For `cpu`, the feature names separated by spaces.
    var name: String

    /// Guests share most needs, so reports refer to them by this key.
    var key: String { ShortDigest.of("\(kind.rawValue) \(name)") }
}

/// The slowly changing part of a node's report: what its domains need, and which needs of other nodes it meets.
struct GuestInventory: Codable, Equatable, Sendable {
    static let attribute: String = "forewarn-guests"

    struct Domain: Codable, Equatable, Sendable {
        static let blockJob: String = "a running block job (see virsh blockjob)"

        var memoryMiB: Int
        var hugePages: Bool?
        var needs: [String] = []
        /// A device or setting that rules out live migration.
        var obstacle: String?
        /// A snapshot, share or block job that does the same.
        var storageObstacle: String?
        /// A writable image on a local file system, which libvirt migrates only with further options.
        var localImage: String?
        /// The host's bridges and interfaces that it is attached to.
        var links: [String]?
    }

    /// The active domains, by name.
    var domains: [String: Domain] = [:]
    var needs: [String: GuestNeed] = [:]
    /// Resource id to domain name, where the resource's `config` file is readable.
    var names: [String: String] = [:]
    /// By the key of another node's need: what is certainly missing here, or "" for nothing.
    var missing: [String: String] = [:]
}

/// The small part of a node's report. It is rewritten every few seconds, which proves that the report is current.
struct HypervisorStatus: Codable, Equatable, Sendable {
    static let attribute: String = "forewarn-libvirt"

    var stamp: UInt32 = 0
    /// The digest of the inventory that belongs to it.
    var inventory: String = ""
    var failure: LibvirtFailure?
    var freeMiB: Int?
    var freeHugeMiB: Int?
}

struct LibvirtFailure: Error, Codable, Equatable, Sendable {
    /// True if libvirt does not answer; false if only the check failed.
    var isDown: Bool
    var text: String
}

struct GuestReport: Sendable {
    var status: HypervisorStatus = HypervisorStatus()
    var inventory: GuestInventory = GuestInventory()
    var isCurrent: Bool = true
}

/// 48 bits of FNV-1a. Unlike `Hasher`, it is the same in every process.
package enum ShortDigest {
    package static func of(_ text: String) -> String { of(bytes: Array(text.utf8)) }

    package static func of(bytes: [UInt8]) -> String {
        let hash: UInt64 = bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        return String((hash ^ hash >> 48) & 0xFFFF_FFFF_FFFF, radix: 36)
    }
}
