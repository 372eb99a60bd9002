internal import Cluster

/// This node's DRBD configuration files, as drbdadm understands them.
struct DRBDConfiguration {
    private let xml: XMLTree

    init(_ run: ProgramRunner, file: String? = nil) async throws {
        xml = try XMLTree(
            parsing: await run.succeed(["drbdadm"] + (file.map { ["-c", $0] } ?? []) + ["dump-xml", "all"]))
    }

    var names: [String] { xml.children("resource").compactMap { $0["name"] } }
    var minors: [Int] { Self.minors(in: xml) }
    var ports: [Int] { xml.descendants("address").compactMap { Int($0["port"] ?? "") } }

    func resource(withMinor minor: Int?) -> String? {
        xml.children("resource").first { Self.minors(in: $0).contains(minor ?? -1) }?["name"]
    }

    func minors(of name: String) -> [Int] {
        xml.children("resource").filter { $0["name"] == name }.flatMap(Self.minors)
    }

    /// From any section, since DRBD 8 and 9 place options differently. One without a value reads as "yes".
    func option(_ option: String, of name: String) -> String? {
        (xml.children("resource").filter { $0["name"] == name } + xml.children("common"))
            .flatMap { $0.descendants("option") }.first { $0["name"] == option }.map { $0["value"] ?? "yes" }
    }

    private static func minors(in element: XMLTree) -> [Int] {
        element.descendants("device").compactMap { Int($0["minor"] ?? "") }
    }
}
