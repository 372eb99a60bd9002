/// One side of a constraint: a `resource_set`, or what an attribute such as `with-rsc` names.
struct ResourceSet {
    /// With tags and templates replaced by their resources.
    let members: [String]
    let role: Role?
    /// nil unless the set says so. Its members follow each other by default.
    private(set) var statedSequential: Bool?
    private(set) var element: XMLTree = XMLTree(name: "resource_set")

    init(_ element: XMLTree, _ resources: ResourceIndex) {
        self.element = element
        members = element.children("resource_ref").compactMap { $0["id"] }.flatMap(resources.named)
        role = Role(element["role"])
        statedSequential = element["sequential"].map(PacemakerBoolean.holds)
    }

    /// The resources of a tag are independent of each other.
    init(naming reference: String, role: String? = nil, _ resources: ResourceIndex) {
        (members, self.role, statedSequential) = (resources.named(by: reference), Role(role), false)
    }

    var isSequential: Bool { statedSequential ?? true }

    /// The sets of a location or a ticket, or the one that its `rsc` stands for.
    static func all(in constraint: XMLTree, role: String?, _ resources: ResourceIndex) -> [ResourceSet] {
        constraint["rsc"].map { [ResourceSet(naming: $0, role: role, resources)] }
            ?? constraint.children("resource_set").map { ResourceSet($0, resources) }
    }
}
