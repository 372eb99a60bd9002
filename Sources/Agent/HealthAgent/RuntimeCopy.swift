internal import FoundationEssentials
internal import LinuxAccess

/// What a file in the state directory could not take, kept in /run until it can. It survives a restart of the daemon,
/// and exists only while it is newer than that file.
struct RuntimeCopy: Sendable {
    private static let sizeLimit: Int = 32 << 20

    private let path: String

    init(of file: String, in directory: String) {
        path = "\(directory)/\(URL(filePath: file).lastPathComponent).unsaved"
    }

    func load<Content: Decodable>() -> Content? {
        (try? PrivateFile.read(path, limit: Self.sizeLimit)).flatMap {
            try? JSONDecoder().decode(Content.self, from: Data($0))
        }
    }

    /// - Returns: whether it is kept.
    func save(_ content: some Encodable) -> Bool {
        (try? PrivateFile.replace(path, with: [UInt8](JSONEncoder().encode(content)))) != nil
    }

    func remove() { try? FileName.remove(path) }
}
