internal import Cluster
internal import FoundationEssentials
internal import HealthModel

/// What the runs of `forewarn protect vm` on the different nodes share. It is stored in the CIB.
struct GuestRecord: Codable, Equatable {
    /// A DRBD resource of the guest.
    struct Replicated: Codable, Equatable {
        let name: String
        var layout: DRBDLayout
        /// The nodes that have created their half of an added disk; nil once the guest has it.
        var prepared: [String]?
    }

    private static let setID: String = "forewarn-protect"

    let name: String
    let resource: String
    /// The node that had the guest.
    var origin: String
    var nodes: [String]
    var transport: String
    var hadAutostart: Bool = false
    var storage: GuestStorage = GuestStorage()
    var drbd: DRBDLayout?
    /// Each has a resource of its own, because Pacemaker would demote a resource for a new volume without data.
    var addedDisks: [Replicated]?
    /// Of libvirt's definition at the adoption.
    var digest: String = ""
    var prepared: [String] = []
    /// The nodes that have found Forewarn's resource agent. Pacemaker would not see the guest on a node without it.
    var nodesWithAgent: [String]?
    /// nil lets the running guest decide every part, until an update records one.
    var baseline: DomainMerge.Baseline?
    /// Of the definition that `virsh edit` starts from. For a guest that was undefined while it ran, libvirt keeps offering
    /// that old definition, without later changes.
    var editorBaseline: DomainMerge.Baseline?

    var awaited: [String] { nodes.filter { !prepared.contains($0) } }
    var provider: String {
        Set(nodes).isSubset(of: nodesWithAgent ?? []) ? DatabaseKind.guardProvider : "heartbeat"
    }
    /// Those that the guest uses.
    var replicated: [Replicated] {
        (drbd.map { [Replicated(name: name, layout: $0)] } ?? []) + (addedDisks ?? []).filter { $0.prepared == nil }
    }
    /// With that of a disk that is being added.
    var layouts: [DRBDLayout] { [drbd].compactMap(\.self) + (addedDisks ?? []).map(\.layout) }
    private var key: String { "\(Self.setID)-\(resource)" }

    /// The ID of the cluster's primitive for one of `replicated`.
    func primitive(of disk: Replicated) -> String {
        "\(resource)-drbd\(disk.name.dropFirst("\(name)_disk".count))"
    }

    static func all(in cib: CIBReading) -> [GuestRecord] {
        cib.options.filter { $0.key.hasPrefix(setID + "-") }.values.compactMap { text in
            Data(base64Encoded: text).flatMap { try? JSONDecoder().decode(GuestRecord.self, from: $0) }
        }
    }

    func written(to cib: XMLTree) throws -> XMLTree {
        var json: Data = try JSONEncoder().encode(self)
        // Base64's padding character would confuse crmsh.
        while !json.count.isMultiple(of: 3) { json.append(UInt8(ascii: " ")) }
        return replaced(
            in: cib, by: [XMLTree("nvpair", ["id": key, "name": key, "value": json.base64EncodedString()])])
    }

    func removed(from cib: XMLTree) -> XMLTree { replaced(in: cib, by: []) }

    func store(in cluster: ClusterAccess) async throws {
        let cib: CIBReading = try await cluster.read()
        try await cluster.change(from: cib, to: written(to: cib.stored))
    }

    private func replaced(in cib: XMLTree, by own: [XMLTree]) -> XMLTree {
        var tree: XMLTree = cib
        tree.edit(["configuration", "crm_config"]) { section in
            let pairs: [XMLTree] =
                (section.children.first { $0["id"] == Self.setID }?.children.filter { $0["name"] != key } ?? []) + own
            section.children.removeAll { $0["id"] == Self.setID }
            if !pairs.isEmpty { section.children.append(XMLTree("cluster_property_set", ["id": Self.setID], pairs)) }
        }
        return tree
    }
}
