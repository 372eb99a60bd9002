internal import HealthAssessment
internal import HealthModel
internal import ReportFormats

/// Gathers the files of recorded Redfish services from a directory or archive, so that each is assessed as one server.
///
/// A file is part of a recording if its path repeats its `@odata.id`, as `Systems/1/index.json` and
/// `_redfish_v1_Systems_1.json` do. The rest of its path is the recording's root.
struct RedfishRecordings {
    /// Beyond this many bytes, files are assessed singly.
    private static let byteLimit: Int = 512 << 20
    /// Written by DMTF's Redfish-Mockup-Creator.
    private static let mockupFiles: Set<String> = ["index.json", "index.xml", "headers.json", "time.json"]

    private var files: [String: [ForeignDocument]] = [:]
    /// Damaged files and others whose content does not show their root.
    private var unplaced: [ForeignDocument] = []
    private var byteCount: Int = 0

    /// - Returns: whether the document was kept for `release`.
    mutating func hold(_ document: ForeignDocument) -> Bool {
        let name: String = document.name.words(separatedBy: "/").last ?? ""
        let isCandidate: Bool = Self.mockupFiles.contains(name) || name.has("redfish_v1")
        guard byteCount < Self.byteLimit, isCandidate || RedfishDocument.recognises(document) else { return false }
        if let root = Self.root(of: document) {
            files[root, default: []].append(document)
        } else if isCandidate {
            unplaced.append(document)
        } else {
            return false
        }
        byteCount += document.bytes.count
        return true
    }

    /// Assesses each recording, and returns the files that belong to none.
    func release(_ body: (DocumentAssessment) -> Void) -> [ForeignDocument] {
        var recordings: [String: [ForeignDocument]] = files.filter { $0.value.count > 1 }
        var loose: [ForeignDocument] = []
        for document in unplaced + files.values.filter({ $0.count == 1 }).joined() {
            if let root = recordings.keys.filter({ document.name.hasPrefix($0) }).max() {
                recordings[root]?.append(document)
            } else {
                loose.append(document)
            }
        }
        for (root, documents) in recordings.sorted(by: { $0.key < $1.key }) { body(Self.assess(documents, at: root)) }
        return loose.sorted { $0.name < $1.name }
    }

    private static func assess(_ documents: [ForeignDocument], at root: String) -> DocumentAssessment {
        let name: String = root.isEmpty ? "." : String(root.dropLast())
        var tree: RedfishTree = RedfishTree()
        var doubts: Doubts = Doubts(about: Component(.other, id: "recording", name: "The recording"))
        for document in documents where !document.name.hasSuffix(".xml") {
            let path: String = String(document.name.dropFirst(root.count))
            if let resource = parse(document) {
                if let link = resource["@odata.id"]?.string { tree.add(resource, at: link) }
            } else if path.hasAny(["Systems", "Chassis", "Storage"]), !path.hasAny(["Oem", "Schema", "Bios"]) {
                doubts.add("\(path) is not valid JSON")
            }
        }
        for gap in tree.gaps { doubts.add(gap) }
        let judgements: [ComponentJudgement] = SnapshotJudge.judge(tree.readings + doubts.readings)
        return DocumentAssessment(
            name: name, format: "Redfish tree", judgements: judgements,
            message: judgements.isEmpty ? "\(name) holds no health data; record Systems and Chassis too." : nil)
    }

    /// `DocumentParts` undoes other encodings and a shell prompt.
    private static func parse(_ document: ForeignDocument) -> JSON? {
        (try? JSON(document.bytes)) ?? DocumentParts(document).reports.first.flatMap { try? JSON($0.document.bytes) }
    }

    /// With its trailing slash. Punctuation is ignored, because recorders replace colons and slashes.
    private static func root(of document: ForeignDocument) -> String? {
        func plain(_ text: some StringProtocol) -> String { text.lowercased().filter { $0.isLetter || $0.isNumber } }
        guard document.name.hasSuffix(".json"), let id = parse(document)?["@odata.id"]?.string.map({ plain($0) }),
            id.hasPrefix("redfishv1")
        else { return nil }
        var names: [Substring] = document.name.dropLast(5).split(separator: "/", omittingEmptySubsequences: false)
        if names.last == "index" { names.removeLast() }
        let words: [String] = names.map { plain($0) }
        for wanted in [id, String(id.dropFirst("redfishv1".count))] {
            if let start = (0...words.count).last(where: { words[$0...].joined() == wanted }) {
                return names[..<start].map { $0 + "/" }.joined()
            }
        }
        return nil
    }
}
