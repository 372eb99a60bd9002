package import HealthModel

/// The agent of a primitive, and what Forewarn knows about its kind.
package struct ResourceAgent: Equatable, Sendable {
    private static let addressParameters: [String: String] = [
        "IPaddr": "ip", "IPaddr2": "ip", "IPv6addr": "ipv6addr",
    ]
    /// They route to an address or announce it, and have none of their own.
    private static let addressCompanions: Set<String> = [
        "IPsrcaddr", "SendArp", "azure-lb", "gcp-ilb", "awsvip", "aws-vpc-move-ip",
    ]
    /// These three sets are in lower case.
    private static let dataCarriers: Set<String> = [
        "filesystem", "drbd", "zfs", "lvm", "lvm-activate", "raid1", "mdraid", "iscsi", "rbd", "crypt", "oraasm",
    ]
    private static let deviceUsers: Set<String> = [
        "filesystem", "lvm", "lvm-activate", "zfs", "iscsilogicalunit", "scstlun", "virtualdomain", "xen", "lustre",
        "raid1", "mdraid", "crypt", "nvmet-namespace",
    ]
    private static let replicators: Set<String> = Set([
        "postgresql", "rabbitmq-cluster", "sapdatabase", "saphana", "saphanacontroller", "db2", "oracle", "slapd",
        "mongodb", "etcd",
    ]).union(DatabaseKind.allCases.map(\.rawValue))

    /// Pacemaker's "class".
    package let standard: String?
    package let provider: String?
    /// Empty for a group, clone or bundle.
    package let type: String

    init(_ element: XMLTree) {
        (standard, provider, type) = (element["class"], element["provider"], element["type"] ?? "")
    }

    /// "ocf:heartbeat:IPaddr2".
    package var name: String? {
        type.isEmpty ? nil : [standard, provider, type].compactMap(\.self).joined(separator: ":")
    }
    package var database: DatabaseKind? { DatabaseKind(type: type) }
    package var isFenceDevice: Bool { standard == "stonith" }
    package var isGuest: Bool { type == "VirtualDomain" }
    package var isDRBD: Bool { type == "drbd" }
    package var isAddress: Bool { addressParameter != nil }
    /// The parameter that holds the address.
    package var addressParameter: String? { Self.addressParameters[type] }
    var servesAddress: Bool { isAddress || Self.addressCompanions.contains(type) }
    /// It brings a file system or a block device to the node that runs it.
    var carriesData: Bool { Self.dataCarriers.contains(type.lowercased()) }
    var opensDevice: Bool { Self.deviceUsers.contains(type.lowercased()) }
    /// A database that keeps its own copies.
    var replicates: Bool { Self.replicators.contains(type.lowercased()) }
    var measuresLag: Bool { ["pgsql-lag", "replica-lag"].contains(type) }
    /// It measures or locks something for other resources, and has no clients.
    var servesClusterOnly: Bool {
        measuresLag
            || ["relay-log", "ping", "pingd", "ethmonitor", "controld", "lvmlockd", "clvm", "storage-mon"].contains(
                type)
            || type.hasPrefix("Health")
    }
    var isHANA: Bool { ["SAPHana", "SAPHanaController"].contains(type) }
}
