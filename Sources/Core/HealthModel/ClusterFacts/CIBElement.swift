/// An element of Pacemaker's configuration, from whichever parser.
package protocol CIBElement {
    var name: String { get }
    var children: [Self] { get set }
    subscript(attribute: String) -> String? { get set }
}

extension CIBElement {
    /// A copy with each `id-ref` replaced by its target and each template merged into its primitives.
    /// A primitive's own sets come first, so they win. A reference without a target stays as it is.
    package func resolvingReferences() -> Self {
        var wanted: Set<String> = []
        visit { if let id = $0["id-ref"] ?? $0["template"] { wanted.insert(id) } }
        guard !wanted.isEmpty else { return self }
        var targets: [[String]: Self] = [:]
        visit { if let id = $0["id"], wanted.contains(id) { targets[[$0.name, id]] = $0 } }
        return resolved(by: targets, following: [])
    }

    private func visit(_ body: (Self) -> Void) {
        guard name != "status" else { return }
        body(self)
        for child in children { child.visit(body) }
    }

    /// - Parameter following: the references that led here; a cycle ends at them.
    private func resolved(by targets: [[String]: Self], following: Set<String>) -> Self {
        guard name != "status" else { return self }
        if let id = self["id-ref"], !following.contains(id), var target = targets[[name, id]] {
            // An nvpair may take another one's value under its own name.
            if let own = self["name"] { target["name"] = own }
            return target.resolved(by: targets, following: following.union([id]))
        }
        var result = self
        result.children = children.map { $0.resolved(by: targets, following: following) }
        if let id = self["template"], !following.contains(id), let template = targets[["template", id]] {
            result.inherit(from: template.resolved(by: targets, following: following.union([id])))
        }
        return result
    }

    private mutating func inherit(from template: Self) {
        for attribute in ["class", "provider", "type"] { self[attribute] = template[attribute] }
        let own = Set(children.filter { $0.name == "operations" }.flatMap(\.children).map(\.operationKey))
        for var child in template.children {
            if child.name == "operations" { child.children.removeAll { own.contains($0.operationKey) } }
            children.append(child)
        }
    }

    /// An operation overrides the template's operation of the same name and role.
    private var operationKey: [String?] {
        [self["name"], ["Started", "Unpromoted", "Slave"].contains(self["role"]) ? nil : self["role"]]
    }
}
