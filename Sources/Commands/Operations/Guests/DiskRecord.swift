internal import Cluster
internal import FoundationEssentials

/// What the CIB knows of a guest's disks: those that it last wrote to, and the nodes that would start it on others.
/// Pacemaker enforces it, so it needs no daemon and outlasts every reboot.
struct DiskRecord: Equatable {
    /// `DomainHardware.disks`; nil until the guest has been seen running.
    var disks: [String: String]?
    var domain: String?
    /// A constraint keeps the guest off each.
    var outdated: Set<String>
    /// The guest's own node, if its definition could not be updated. A ban would stop the guest there, so it is unmanaged instead.
    var unsaved: String?

    private let id: String

    init(of guest: ManagedGuest, in cib: CIBReading) {
        id = guest.id
        disks = guest[.disks].map { text in
            text.split(separator: ",").map { $0.split(separator: ":") }.filter { $0.count == 2 }
                .reduce(into: [:]) { $0["disk \($1[0])"] = String($1[1]) }
        }
        domain = guest[.domain].flatMap { Data(base64Encoded: $0) }.map { String(decoding: $0, as: UTF8.self) }
        outdated = Set(OutdatedNodes(resource: id).names(in: cib))
        unsaved = guest[.unsaved]
    }

    /// Whether a definition has every disk that the guest last wrote to. It may add others for the next start.
    func isCovered(by definition: DomainText) -> Bool {
        let own: [String: String] = DomainHardware(definition.xml).disks
        return (disks ?? [:]).allSatisfy { own[$0.key] == $0.value }
    }

    func written(to cib: XMLTree) -> XMLTree {
        var tree: XMLTree = cib
        tree.edit(["configuration", "resources"]) { $0 = noted(in: $0) }
        tree.edit(["configuration", "constraints"]) { OutdatedNodes(resource: id).set(outdated, in: &$0.children) }
        return tree
    }

    private func noted(in element: XMLTree) -> XMLTree {
        var copy: XMLTree = element
        guard element.name == "primitive", element["id"] == id else {
            copy.children = element.children.map(noted)
            return copy
        }
        let setID: String = "\(id)-forewarn"
        let list: String? = disks.map {
            $0.map { "\($0.key.dropFirst("disk ".count)):\($0.value)" }.sorted().joined(separator: ",")
        }
        let values: [(name: String, value: String?)] = [
            (ManagedGuest.Note.domain.rawValue, domain.map { Data($0.utf8).base64EncodedString() }),
            (ManagedGuest.Note.disks.rawValue, list?.isEmpty == true ? "none" : list),
            (ManagedGuest.Note.unsaved.rawValue, unsaved), ("is-managed", unsaved.map { _ in "false" }),
        ]
        // pcs and crmsh may add the operator's attributes to this set, or move ours to another.
        for index in copy.children.indices where copy.children[index].name == "meta_attributes" {
            copy.children[index].children.removeAll { pair in
                values.contains {
                    pair["id"] == "\(setID)-\($0.name)" || pair["name"] == $0.name && $0.name != "is-managed"
                }
            }
        }
        if !copy.children.contains(where: { $0["id"] == setID }) {
            copy.children.append(XMLTree("meta_attributes", ["id": setID, "score": "INFINITY"]))
        }
        for index in copy.children.indices where copy.children[index]["id"] == setID {
            copy.children[index].children += values.compactMap { name, value in
                value.map { XMLTree("nvpair", ["id": "\(setID)-\(name)", "name": name, "value": $0]) }
            }
        }
        return copy
    }
}
