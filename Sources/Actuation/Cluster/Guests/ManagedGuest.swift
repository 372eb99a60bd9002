internal import FoundationEssentials

/// A `VirtualDomain` resource as the CIB alone shows it, which is quick enough to be read at each of libvirt's events.
package struct ManagedGuest {
    /// The meta attributes in which `forewarn check-host` records a guest.
    package enum Note: String {
        /// Its name in libvirt, in Base64. Only root may be able to read the definition.
        case domain = "forewarn-domain"
        /// The disks that it last wrote to.
        case disks = "forewarn-disks"
        /// The node whose definition could not be updated.
        case unsaved = "forewarn-unsaved-on"
    }

    package let id: String
    package let definitionFile: String
    private let primitive: Resource
    private let cib: CIBReading

    package static func all(in cib: CIBReading) -> [ManagedGuest] {
        cib.primitives.filter { $0.agent.isGuest }.map {
            ManagedGuest(
                id: $0.id, definitionFile: $0.parameters["config"] ?? "", primitive: $0,
                cib: cib)
        }
    }

    package subscript(note: Note) -> String? { primitive.ownMeta[note.rawValue] }

    /// Until its name is recorded, the likely ones.
    package var domainNames: [String] {
        if let name: Data = self[.domain].flatMap({ Data(base64Encoded: $0) }) {
            return [String(decoding: name, as: UTF8.self)]
        }
        let file: Substring = definitionFile.split(separator: "/").last ?? ""
        return [String(file.dropLast(file.hasSuffix(".xml") ? 4 : 0)), id]
    }

    /// By the node's newest operation; nil while the node is offline, and until Pacemaker has probed the guest there.
    package func isActive(on node: String) -> Bool? {
        cib.onlineMembers.contains(node) ? cib.wasLastActive(id, on: node) : nil
    }

    /// From the start of a live migration until Pacemaker has finished with its source.
    package var isMigrating: Bool {
        cib.onlineMembers.contains { node in
            let last: XMLTree? = GuestReading(cib: cib, resources: []).lastAction(of: id, on: node)
            return last?["operation"] == "migrate_to" && (last?["op-status"] == "-1" || last?["rc-code"] == "0")
        }
    }
}

extension CIBReading {
    /// By the newest operation that the CIB has of the node. A node that was fenced has none, and one that has left keeps them.
    func wasLastActive(_ id: String, on node: String) -> Bool? {
        guard let last: XMLTree = lastOperation(of: id, on: node) else { return nil }
        guard last["op-status"] != "-1" else { return last["operation"] == "monitor" ? nil : true }
        return last["operation"] == "monitor"
            ? !["5", "7"].contains(last["rc-code"]) : last["operation"] != "stop" || last["rc-code"] != "0"
    }

    /// Without the recurring ones.
    func lastOperation(of id: String, on node: String) -> XMLTree? {
        func order(_ record: XMLTree) -> Int { record["op-status"] == "-1" ? .max : Int(record["call-id"] ?? "") ?? 0 }
        return operations(of: id, on: node).filter { $0["interval"] ?? "0" == "0" }.max { order($0) < order($1) }
    }
}
