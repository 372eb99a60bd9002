internal import Cluster

/// The constraint that bans a fence device from every node but its hosts, which have the fence agent and the password.
/// It names the hosts rather than the others, so a node that joins later is excluded until setup has run there.
struct HostRule {
    let device: String
    let hosts: [String]

    var id: String { "\(device)-forewarn-hosts" }

    var element: XMLTree {
        let tests: [XMLTree] = hosts.map {
            XMLTree("expression", ["id": "\(id)-not-\($0)", "attribute": "#uname", "operation": "ne", "value": $0])
        }
        let rule: XMLTree = XMLTree("rule", ["id": "\(id)-rule", "score": "-INFINITY", "boolean-op": "and"], tests)
        return XMLTree("rsc_location", ["id": id, "rsc": device], [rule])
    }

    static func read(_ element: XMLTree) -> HostRule? {
        let rule: HostRule = HostRule(
            device: element["rsc"] ?? "", hosts: element.descendants("expression").compactMap { $0["value"] })
        return element["id"] == rule.id ? rule : nil
    }

    static func all(in cib: CIBReading) -> [HostRule] { cib.section("constraints").compactMap(read) }

    /// A pair has no such rules, unless it once had more nodes.
    static func areUsed(in cib: CIBReading) -> Bool { cib.memberNames.count > 2 || !all(in: cib).isEmpty }

    /// Whether every partition without the target that can have quorum contains a host. With a tie breaker, half is enough
    /// for quorum.
    static func coversEveryQuorum(hosts: Int, members: Int) -> Bool { (members - 1 - hosts) * 2 < members }
}
