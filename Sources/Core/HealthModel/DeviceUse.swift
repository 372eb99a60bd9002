/// What depends on a component: the way from a drive or link up to what the workload uses. It answers "does any workload
/// need it" and "is its mirror whole"; a component of which nothing is known is not thereby unused.
package struct DeviceUse: Codable, Hashable, Sendable {
    package var component: Component
    /// Every layer above it, nearest first, then by name.
    package var carries: [Carried]
    /// Of a link and those that lie on it; nil without any. With them, empty `carries` do not say that it is unused.
    package var networks: [LinkNetwork]?

    /// nil for ordinary local storage.
    package var attachment: Attachment?
    /// Of a shared drive: the kernel has no working path to it now. nil is no.
    package var isUnreachable: Bool?
    /// Of a drive that stalls or is slow; nil for any other.
    package var requests: RequestTimes?

    /// Why `carries` alone does not show what the loss of a drive or array would cost.
    package enum Attachment: String, Codable, Sendable {
        /// The other nodes use the same device.
        case shared
        case removable
        /// Only the RAID controller knows the drive's volume.
        case behindController = "behind-controller"
        /// It belongs to a pool that is not imported, or to a volume whose layout has not been read.
        case unknownLayout = "unknown-layout"
    }

    package init(
        component: Component, carries: [Carried], networks: [LinkNetwork]? = nil, attachment: Attachment? = nil
    ) {
        self.attachment = attachment
        self.component = component
        self.carries = carries
        self.networks = networks
    }
}

/// An address of this machine, and the network that it lies in.
package struct LinkNetwork: Codable, Hashable, Sendable {
    /// The interface that has it.
    package var link: String
    /// 4 or 16 bytes, in network order.
    package var address: [UInt8]
    package var bits: Int

    package init(link: String, address: [UInt8], bits: Int) {
        self.link = link
        self.address = address
        self.bits = bits
    }

    package func contains(_ other: [UInt8]) -> Bool {
        guard other.count == address.count, bits > 0, bits <= address.count * 8 else { return false }
        return (0..<bits).allSatisfy { bit in
            let difference: UInt8 = address[bit / 8] ^ other[bit / 8]
            return difference.leadingZeroBitCount > bit % 8
        }
    }
}

/// One layer above a component.
package struct Carried: Codable, Hashable, Sendable {
    package enum Kind: String, Codable, Sendable {
        /// A block device name ("sda").
        case blockDevice = "block-device"
        case partition
        /// An MD array, or a pool or volume of ZFS, LVM RAID or btrfs.
        case array
        /// A device-mapper device (LVM, multipath, crypt).
        case mapper
        case drbd
        case mount
        case swap
        /// A bond or bridge that a link belongs to.
        case bond
        case bridge
        case vlan
        /// A Corosync ring.
        case ring
        case replication
        /// An address that the cluster's service uses.
        case service
    }

    package var kind: Kind
    /// "md0", "/srv/data", "bond0", "ring 0", "10.0.0.5".
    package var name: String
    /// Members that it has, works with now, and needs to go on; nil where it has none.
    package var redundancy: Redundancy?
    /// Names of the layers that it lies on directly, among those of the same `DeviceUse`; empty for one that lies on the
    /// component itself. nil where the probe does not tell: then every group counts for everything above it.
    package var on: [String]?
    /// The component is a hot spare of this group, or is being rebuilt: it is none of those that work. nil is no.
    package var isSpare: Bool?
    /// The cache, log or spares of a pool, which works without them. nil is no.
    package var isOptional: Bool?

    package init(
        kind: Kind, name: String, redundancy: Redundancy? = nil, on: [String]? = nil, isSpare: Bool? = nil,
        isOptional: Bool? = nil
    ) {
        self.isOptional = isOptional
        self.isSpare = isSpare
        self.kind = kind
        self.name = name
        self.redundancy = redundancy
        self.on = on
    }
}

/// How much a group of equal parts can still lose.
package struct Redundancy: Codable, Hashable, Sendable {
    package var members: Int
    package var working: Int
    /// Smallest number of members that keeps the function.
    package var needed: Int

    package init(members: Int, working: Int, needed: Int) {
        self.members = members
        self.working = working
        self.needed = needed
    }

    /// Members that may still fail.
    package var left: Int { max(0, working - needed) }
}
