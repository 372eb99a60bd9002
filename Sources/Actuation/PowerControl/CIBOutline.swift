/// The members of the cluster and its fence_forewarn devices, from the flat list of elements that `query` selects.
struct CIBOutline {
    /// It selects no secret.
    static let query: String =
        "/cib/configuration/resources//*[self::primitive or self::template or self::group or self::clone"
        + " or self::instance_attributes or self::nvpair[parent::instance_attributes][@id-ref or "
        + BMCOptions.names.map { "@name='\($0)'" }.joined(separator: " or ")
        + "]] | /cib/status/node_state[@crmd!='offline' and @crmd!='0']"

    private(set) var members: [String] = []
    /// By resource ID.
    private(set) var devices: [String: BMCOptions] = [:]

    private struct Element {
        var attributes: [String: String]
        /// The IDs of a resource's attribute sets, or of a set's pairs.
        var children: [String] = []
    }

    init(_ xml: String) {
        var elements: [String: Element] = [:]
        var (primitives, resource, set): ([String], String, String) = ([], "", "")
        for (tag, attributes) in xml.split(separator: "<").map(Self.parse) {
            guard let id: String = attributes["id"] ?? attributes["id-ref"] else { continue }
            switch tag {
            case "node_state":
                members += attributes["uname"].map { [$0] } ?? []
                continue
            case "nvpair": elements[set]?.children.append(id)
            case "instance_attributes":
                elements[resource]?.children.append(id)
                set = id
            default:
                resource = id
                if tag == "primitive" { primitives.append(id) }
            }
            if attributes["id"] != nil { elements[id] = Element(attributes: attributes) }
        }
        func pairs(of resource: Element?) -> [(name: String, value: String)] {
            (resource?.children ?? []).flatMap { elements[$0]?.children ?? [] }.compactMap { id in
                elements[id]?.attributes["name"].map { ($0, elements[id]?.attributes["value"] ?? "") }
            }
        }
        for id in primitives {
            let template: Element? = elements[id]?.attributes["template"].flatMap { elements[$0] }
            guard (template ?? elements[id])?.attributes["type"] == "fence_forewarn" else { continue }
            let own: [(name: String, value: String)] = pairs(of: elements[id])
            devices[id] = BMCOptions(
                own + pairs(of: template).filter { pair in !own.contains { $0.name == pair.name } })
        }
    }

    /// Pacemaker escapes `<` and `"` in values. Addresses and node names contain nothing that it escapes.
    private static func parse(_ element: Substring) -> (tag: Substring, attributes: [String: String]) {
        let parts: [Substring] = element.split(separator: "\"", omittingEmptySubsequences: false)
        var attributes: [String: String] = [:]
        for index in stride(from: 1, to: parts.count, by: 2) {
            let name: Substring = parts[index - 1].split(whereSeparator: \.isWhitespace).last?.dropLast() ?? ""
            attributes[String(name)] = String(parts[index])
        }
        return (element.prefix { !$0.isWhitespace }, attributes)
    }
}
