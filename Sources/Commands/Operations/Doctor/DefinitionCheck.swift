internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Whether the guests could start from this node's definition files. A mistake there would show only after a crash.
enum DefinitionCheck {
    static func diagnoses(_ cib: CIBReading, of local: String) -> [Diagnosis] {
        let records: [GuestRecord] = GuestRecord.all(in: cib).filter { $0.nodes.contains(local) }
        return cib.primitives.filter { $0["type"] == "VirtualDomain" }.compactMap { guest in
            guard let id: String = guest["id"], let file: String = CIBReading.parameters(of: guest)["config"] else {
                return nil
            }
            let name: String? = records.first { $0.resource == id && GuestFiles(name: $0.name).definition == file }?
                .name
            func failure(_ defect: String, _ command: String) -> Diagnosis {
                Diagnosis(
                    .fail, "guest-definition", id, "\(file) \(defect), so \(id) cannot start on this node.",
                    affects: .crashRecovery, run: [command])
            }
            // Other guests may have their file on storage that the cluster mounts.
            guard let bytes: [UInt8] = try? TextFile.read(file) else {
                return name.map { failure("is missing or unreadable", "forewarn protect vm \($0.shellWord)") }
            }
            return defect(of: bytes, expecting: name).map {
                failure($0, "editor \(file.shellWord)   # or copy the file from another node")
            }
        }
    }

    static func defect(of bytes: [UInt8], expecting expected: String?) -> String? {
        guard let name: String = (try? XMLTree(parsing: bytes))?.child("name")?.text else {
            return "is not a valid domain definition"
        }
        if let expected, name != expected { return "does not define the domain \(expected)" }
        // The resource agent finds the name with grep.
        let wanted: String = "<name>\(name)</name>".filter { !$0.isWhitespace }
        let isFound: Bool = bytes.split(separator: UInt8(ascii: "\n")).contains { line in
            String(decoding: line, as: UTF8.self).filter { !$0.isWhitespace } == wanted
        }
        return isFound ? nil : "does not have its name element on a line of its own"
    }
}
