internal import HealthModel

/// The difference between two configurations in Pacemaker's patch format 2. Pacemaker applies a patch whole or not at
/// all, and only to the version that it names. Unlike a replacement, it keeps comments and starts no election.
struct CIBPatch: Sendable {
    /// The `cib` element of the version that was compared.
    private let base: XMLTree
    private var changes: [XMLTree] = []

    init(from old: XMLTree, to new: XMLTree) {
        base = XMLTree(name: old.name, attributes: old.attributes)
        guard let old = old.child("configuration"), let new = new.child("configuration") else { return }
        compare(old, new, at: "/cib/configuration")
    }

    var isEmpty: Bool { changes.isEmpty }

    /// Makes all changes in one step, or none if the configuration has changed.
    func apply(with runner: any CommandRunner) async throws(ClusterError) {
        // Each node applies the patch by itself, and their counts of status updates can differ after one has rejoined. So the
        // count is named only if Pacemaker refuses the patch without it; a status update can then refuse it again.
        for remaining in (0..<6).reversed() {
            var head: XMLTree = try await runner.document(CIBReading.headCommand)
            guard head["epoch"] == base["epoch"], head["admin_epoch"] == base["admin_epoch"] else {
                throw ClusterError(.busy, "The cluster's configuration changed after the plan was made.")
            }
            if remaining == 5 { head["num_updates"] = nil }
            let command = PacemakerCommand(.cibadmin, ["--patch", "--xml-pipe"], input: document(for: head).document)
            guard let error = ClusterError(await runner.run(command), of: command) else { return }
            guard error.code == .commandFailed, remaining > 0 else { throw error }
        }
    }

    /// - Parameter head: the `cib` element of the version to change.
    func document(for head: XMLTree) -> XMLTree {
        let admin = head["admin_epoch"] ?? "0"
        let epoch = Int(head["epoch"] ?? "") ?? 0
        var source: XMLTree = XMLTree("source", ["admin_epoch": admin, "epoch": "\(epoch)"])
        source["num_updates"] = head["num_updates"]
        let versions = [
            source,
            XMLTree("target", ["admin_epoch": admin, "epoch": "\(epoch + 1)", "num_updates": "0"]),
        ]
        return XMLTree("diff", ["format": "2"], [XMLTree("version", [:], versions)] + changes)
    }

    private mutating func compare(_ old: XMLTree, _ new: XMLTree, at path: String) {
        guard old != new else { return }
        if Set(old.attributes) != Set(new.attributes) {
            let result = XMLTree("change-result", [:], [XMLTree(name: new.name, attributes: new.attributes)])
            changes.append(XMLTree("change", ["operation": "modify", "path": path], [result]))
        }
        var unmatched = old.children
        for (position, child) in new.children.enumerated() {
            let match = unmatched.firstIndex {
                $0.name == child.name && $0["id"] == child["id"] && $0["id-ref"] == child["id-ref"]
            }
            if let match {
                compare(unmatched.remove(at: match), child, at: path + Self.step(to: child))
            } else {
                changes.append(
                    XMLTree("change", ["operation": "create", "path": path, "position": "\(position)"], [child]))
            }
        }
        changes += unmatched.map { XMLTree("change", ["operation": "delete", "path": path + Self.step(to: $0)]) }
    }

    private static func step(to element: XMLTree) -> String {
        "/" + element.name + (element["id"].map { "[@id='\($0)']" } ?? "")
    }
}
