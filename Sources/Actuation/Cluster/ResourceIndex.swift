/// Which resources an id or pattern in a constraint stands for.
struct ResourceIndex {
    private var inside: [String: [String]] = [:]
    private var topLevel: [String] = []

    init(_ cib: CIBReading) {
        for resource in cib.tree.element(at: ["configuration", "resources"])?.children ?? [] {
            guard resource.name != "template", let id = resource["id"] else { continue }
            topLevel.append(id)
            _ = add(resource)
        }
        for tag in cib.tree.element(at: ["configuration", "tags"])?.children ?? [] {
            guard let id = tag["id"] else { continue }
            inside[id] = tag.children.compactMap { $0["id"] }.flatMap(members)
        }
    }

    /// The id itself, and what is in that group, clone, bundle or tag, or uses that template.
    func members(of id: String) -> [String] { [id] + (inside[id] ?? []) }

    /// The ids that a location constraint applies to. Pacemaker matches patterns against top-level resources only.
    func subjects(of location: XMLTree) -> [String] {
        if let id = location["rsc"] { return [id] }
        guard let pattern = location["rsc-pattern"] else {
            return location.descendants("resource_ref").compactMap { $0["id"] }
        }
        let isNegated = pattern.hasPrefix("!")
        guard let expression = try? Regex(String(pattern.dropFirst(isNegated ? 1 : 0))) else { return [] }
        return topLevel.filter { ($0.firstMatch(of: expression) == nil) == isNegated }
    }

    /// - Returns: the primitives in the resource.
    private mutating func add(_ resource: XMLTree) -> [String] {
        guard let id = resource["id"] else { return [] }
        if resource.name == "primitive" {
            if let template = resource["template"] { inside[template, default: []].append(id) }
            return [id]
        }
        guard ["group", "clone", "master", "bundle"].contains(resource.name) else { return [] }
        let primitives = resource.children.flatMap { add($0) }
        inside[id] = primitives
        return primitives
    }
}
