import Cluster
import FoundationEssentials
import HealthModel
import Migrations
import Testing

/// What the programs of a release stored and answered. `lab/tools/record_fixtures.py` recorded the files, and they are never edited.
final class ReleasedFiles {
    /// 0.1.0 is commit 8bbcd48, 0.2.0 is afe5072, 0.3.0 is 37f9946, 0.4.0 is adae2eb, and 0.5.0 is 71afd17.
    static let releases: [String] = ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0"]
    /// Those with a monitor, `scan` and `setup`.
    static let later: [String] = Array(releases.dropFirst())

    static func since(_ release: String) -> [String] { Array(releases.drop { $0 != release }) }

    let folder: String = FileManager.default.temporaryDirectory.path + "/released-\(UUID())"

    /// The stores write, and refuse files that others may read, so each test has a private copy.
    init(_ release: String) throws {
        let source: String = URL(filePath: #filePath).deletingLastPathComponent().path + "/Fixtures/\(release)"
        try FileManager.default.copyItem(atPath: source, toPath: folder)
        for name in try FileManager.default.subpathsOfDirectory(atPath: folder) {
            try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: path(name))
        }
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    func path(_ name: String) -> String { "\(folder)/\(name)" }

    func data(_ name: String) throws -> Data { try Data(contentsOf: URL(filePath: path(name))) }

    func cib(_ name: String) throws -> CIBReading { try CIBReading(XMLTree(parsing: Array(data(name)))) }

    /// One line for each element, without the white space between them.
    static func outline(_ element: XMLTree, depth: Int = 0) -> [String] {
        let attributes: [String] = element.attributes.map { "\($0.name)=\($0.value)" }.sorted()
        return ["\(depth) \(element.name) \(attributes)"] + element.children.flatMap { outline($0, depth: depth + 1) }
    }

    private static let formats: [String: StoredFormat] = [
        "AgentState": .decisionState, "HistoryChapter": .historyChapter, "NodeRecords": .problems,
        "NotifierState": .notifications, "IncidentLedger": .kernelIncidents,
    ]

    /// A renamed optional member decodes as absent without any error, so the value is encoded again and compared with the
    /// migrated content.
    @discardableResult
    static func whole<Value: Codable>(_ type: Value.Type, _ data: Data) throws -> Value {
        let format: StoredFormat? = formats["\(type)"]
        let migrated: [UInt8] = try format?.migrated(Array(data)) ?? Array(data)
        let value = try JSONDecoder().decode(type, from: Data(migrated))
        let again: [UInt8] = try format?.encode(value) ?? Array(JSONEncoder().encode(value))
        let lost = try lost(of: JSONValue(migrated), in: JSONValue(again), "\(type)")
        #expect(lost.isEmpty)
        return value
    }

    static func lost(of old: JSONValue, in new: JSONValue?, _ path: String) -> [String] {
        switch (old, new) {
        case (.object(let members), .object): members.flatMap { lost(of: $1, in: new?[$0], "\(path).\($0)") }
        // Sets, whose order differs from run to run.
        case _ where [".relied", ".lost"].contains(where: path.hasSuffix):
            old.strings?.sorted() == new?.strings?.sorted() ? [] : [path]
        case (.array(let old), .array(let new)) where old.count == new.count:
            zip(old, new).flatMap { lost(of: $0, in: $1, "\(path)[]") }
        default: old == new ?? .null ? [] : [path]
        }
    }
}
