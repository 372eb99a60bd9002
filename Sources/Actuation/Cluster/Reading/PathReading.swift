internal import HealthModel

/// The paths that resources name, and the resources that may use others.
enum PathReading {
    /// Agents that use nothing but the system and what they name. No database is one: its log or a tablespace may lie anywhere.
    private static let telling = Set(
        [
            "Filesystem", "exportfs", "symlink", "IPaddr", "IPaddr2", "IPv6addr", "IPsrcaddr", "Route", "SendArp",
            "MailTo", "portblock", "ethmonitor", "Dummy", "Stateful",
        ].map { "ocf:heartbeat:\($0)" }
    ).union(["ocf:linbit:drbd", "ocf:pacemaker:ping", "ocf:pacemaker:Dummy", "ocf:pacemaker:Stateful"])

    /// A password may begin with a slash, and views are written to the history: the parameter's name has to speak of a path,
    /// and not of a secret.
    private static let pathWords = [
        "dir", "path", "file", "dev", "disk", "mount", "volume", "image", "pgdata", "conf", "home", "socket", "binary",
        "state", "link", "target",
    ]
    private static let secretWords = ["pass", "pw", "secret", "token", "key", "cred", "auth"]

    static func paths(in cib: CIBReading, for node: String, under constraints: [ConstraintView]) -> WorkloadPaths? {
        guard let section = cib.tree.element(at: ["configuration", "resources"]) else { return nil }
        var named: Set<String> = []
        var untold = Set(section.children("bundle").compactMap { $0["id"] })
        for mapping in section.descendants("storage-mapping") {
            if let path = mapping["source-dir"] ?? mapping["source-dir-root"], path.hasPrefix("/") {
                named.insert(path)
            }
        }
        // Primitives inherit the parameters of all the others.
        for resource in ["primitive", "template", "group", "clone", "master"].flatMap(section.descendants) {
            let agent = ResourceAgent(resource).name ?? ""
            guard let id = resource["id"], !agent.hasPrefix("stonith:") else { continue }
            if resource.name == "primitive", !telling.contains(agent) { untold.insert(id) }
            // Sets with a rule too: any of them may hold.
            for element in resource.children("instance_attributes").flatMap({ [$0] + $0.children("nvpair") }) {
                // Its value stands elsewhere; "lrm://" is what cibsecret(8) leaves.
                if element["id-ref"] != nil || element["value"] == "lrm://" { untold.insert(id) }
                guard let value = element["value"], value.hasPrefix("/") else { continue }
                if isPath(value, named: element["name"]?.lowercased() ?? "") {
                    named.insert(value)
                } else {
                    untold.insert(id)
                }
            }
        }
        let addresses = AddressReading.addresses(of: cib, for: node, under: constraints)
        return WorkloadPaths(named: named.sorted(), untold: untold.sorted(), addresses: addresses)
    }

    /// A command line is none: its arguments may be secret.
    private static func isPath(_ value: String, named name: String) -> Bool {
        pathWords.contains { name.contains($0) } && !secretWords.contains { name.contains($0) }
            && !value.contains { $0.isWhitespace || "=?;,".contains($0) }
            && !value.split(separator: "/").contains("..")
    }
}
