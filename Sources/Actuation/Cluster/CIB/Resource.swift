/// A primitive, group, clone or bundle, with its template, its references and what it inherits resolved.
package struct Resource: Sendable {
    package enum Kind: Sendable {
        case primitive, group, clone, bundle
    }

    package let id: String
    package let kind: Kind
    package let agent: ResourceAgent
    /// The group, clone or bundle around it, innermost first.
    package let ancestors: [String]
    /// It is inside a clone or bundle.
    package let isInstance: Bool
    /// Sets with a rule are left out, because only the scheduler can tell whether they apply.
    package let parameters: [String: String]
    /// The meta attributes that it states itself.
    package let ownMeta: [String: String]
    /// With those of its ancestors, and with the defaults.
    package let meta: [String: String]
    package private(set) var children: [Resource] = []
    /// For edits, and for the operations and utilization.
    package let element: XMLTree
    /// Without the defaults.
    private let inheritedMeta: [String: String]
    private let defaults: [XMLTree]

    /// nil for a template, or any other element that is no resource.
    init?(_ element: XMLTree, in parent: Resource? = nil, defaults: [XMLTree]) {
        let kinds: [String: Kind] = [
            "primitive": .primitive, "group": .group, "clone": .clone, "master": .clone, "bundle": .bundle,
        ]
        guard let kind: Kind = kinds[element.name], let id: String = element["id"] else { return nil }
        (self.id, self.kind, self.element, self.defaults) = (id, kind, element, defaults)
        agent = ResourceAgent(element)
        ancestors = parent.map { [$0.id] + $0.ancestors } ?? []
        isInstance = parent.map { $0.isInstance || $0.isCloned } ?? false
        parameters = Self.parameters(of: element).merging(parent?.parameters ?? [:]) { own, _ in own }
        ownMeta = Self.meta(of: element)
        inheritedMeta = ownMeta.merging(parent?.inheritedMeta ?? [:]) { own, _ in own }
        meta = inheritedMeta.merging(RuleContext(resource: element).values(in: defaults)) { own, _ in own }
        if kind != .primitive { children = element.children.compactMap { Resource($0, in: self, defaults: defaults) } }
    }

    /// Those that an element states itself.
    package static func parameters(of element: XMLTree) -> [String: String] {
        RuleContext().values(in: element.children("instance_attributes"))
    }

    package static func meta(of element: XMLTree) -> [String: String] {
        RuleContext(resource: element).values(in: element.children("meta_attributes"))
    }

    package var type: String { agent.type }
    package var isCloned: Bool { kind == .clone || kind == .bundle }
    /// The top-level resource that it belongs to. Constraints name that one, and it moves as a whole.
    package var unit: String { ancestors.last ?? id }
    /// Itself and everything in it.
    package var parts: [Resource] { [self] + children.flatMap(\.parts) }
    package var primitives: [Resource] { kind == .primitive ? [self] : children.flatMap(\.primitives) }
    package var isDisabled: Bool { Role(meta["target-role"]) == .stopped }

    /// A rule that may make it promotable counts.
    package var isPromotable: Bool {
        switch kind {
        case .clone:
            element.name == "master" || possibleValues(of: "promotable").contains(where: PacemakerBoolean.holds)
        case .bundle: promotedMax > 0
        case .primitive, .group: false
        }
    }

    /// How many instances of a promotable clone or of a bundle are promoted.
    package var promotedMax: Int {
        guard kind == .bundle else { return (meta["promoted-max"] ?? meta["master-max"]).flatMap { Int($0) } ?? 1 }
        return container.flatMap { Int($0["promoted-max"] ?? $0["masters"] ?? "") } ?? 0
    }

    /// A bundle's settings for its containers.
    var container: XMLTree? { element.children.first { ["docker", "podman", "rkt"].contains($0.name) } }

    /// A network file system is no device: its server keeps two clients apart.
    var opensDevice: Bool {
        agent.opensDevice
            && !["nfs", "nfs4", "cifs", "smbfs", "ceph", "glusterfs", "lustre"].contains(parameters["fstype"])
    }

    /// Every value that a meta attribute of a top-level resource may have, whichever way its rules turn out.
    func possibleValues(of name: String) -> [String] {
        if let value: String = element[name] { return [value] }
        let sets: [XMLTree] = element.children("meta_attributes") + (ownMeta[name] == nil ? defaults : [])
        return [meta[name]].compactMap(\.self)
            + Self.statedValues(of: name, in: sets.filter { $0.child("rule") != nil })
    }

    static func statedValues(of name: String, in sets: [XMLTree]) -> [String] {
        sets.flatMap(\.children).filter { $0["name"] == name }.compactMap { $0["value"] }
    }
}
