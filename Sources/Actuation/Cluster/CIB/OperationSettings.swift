internal import HealthModel

/// How one operation of a primitive is configured.
struct OperationSettings {
    private static let defaultTimeout: Duration = .seconds(20)

    let definition: XMLTree?
    private let operation: String
    private let primitive: XMLTree
    private let defaults: [XMLTree]

    /// - Parameter resource: nil for one that is no longer configured, which has the defaults.
    init(_ operation: String, of resource: Resource?, in cib: CIBReading) {
        (self.operation, self.primitive, defaults) = (
            operation, resource?.element ?? XMLTree(name: "primitive"), cib.section("op_defaults")
        )
        definition = primitive.children("operations").flatMap(\.children).first { $0["name"] == operation }
    }

    var timeout: Duration {
        value("timeout").flatMap(ClusterTime.duration).flatMap { $0 > .zero ? $0 : nil } ?? Self.defaultTimeout
    }

    func value(_ name: String) -> String? {
        let rules: RuleContext = RuleContext(resource: primitive, operation: operation)
        if let definition, PacemakerBoolean.holds(definition["enabled"] ?? "true"),
            let value = definition[name] ?? rules.value(of: name, in: definition.children("meta_attributes"))
        {
            return value
        }
        return rules.value(of: name, in: defaults)
    }

    /// The enabled monitors of a primitive.
    static func monitors(of primitive: Resource) -> [(role: Role?, interval: Duration?)] {
        primitive.element.descendants("op").filter {
            $0["name"] == "monitor" && PacemakerBoolean.holds($0["enabled"] ?? "true")
        }.map { (Role($0["role"]), $0["interval"].flatMap(ClusterTime.interval)) }
    }

    /// A shell command that changes the operation, or adds it with an ID that ends in `suffix`.
    func command(setting values: [(name: String, value: String)], _ suffix: String) -> String {
        guard let id = definition?["id"] else { return command(adding: [("interval", "0")] + values, suffix) }
        let enabling: [(name: String, value: String)] = definition?["enabled"] == nil ? [] : [("enabled", "true")]
        return Self.modify(Self.element([("id", id)] + values + enabling))
    }

    func command(adding values: [(name: String, value: String)], _ suffix: String) -> String {
        let id: String = primitive["id"] ?? ""
        let new: XMLTree = Self.element([("id", "\(id)-\(operation)-\(suffix)"), ("name", operation)] + values)
        // The list may be shared by id-ref, and a reference cannot have children.
        if let list = primitive.child("operations")?["id"] {
            return Self.modify(XMLTree("operations", ["id": list], [new]))
        }
        return Self.modify(XMLTree("primitive", ["id": id], [XMLTree("operations", [:], [new])]))
    }

    private static func element(_ values: [(name: String, value: String)]) -> XMLTree {
        XMLTree(name: "op", attributes: values.map { XMLTree.Attribute(name: $0.name, value: $0.value) })
    }

    private static func modify(_ element: XMLTree) -> String {
        "cibadmin --modify --scope resources --xml-text \(element.serialised.shellWord)"
    }
}
