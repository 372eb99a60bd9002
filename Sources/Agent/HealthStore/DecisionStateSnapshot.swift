internal import FoundationEssentials
internal import LinuxAccess

/// Decodes a copy of the decision state file, for a reader that must neither lock nor repair it.
package enum DecisionStateSnapshot {
    package static let size: Int = 2 * StateSlot.size

    /// Needs no write access. nil also if the file cannot be read.
    package static func newestContent(at path: String) -> [UInt8]? {
        (try? PrivateFile.read(path, limit: size)).flatMap(newestContent(of:))
    }

    /// nil if nothing was ever saved.
    package static func decode<Content: Decodable>(_ content: [UInt8], of path: String) throws(DecisionStateError)
        -> Content?
    {
        guard !content.isEmpty else { return nil }
        do {
            return try JSONDecoder().decode(Content.self, from: Data(content))
        } catch {
            throw DecisionStateError(.unavailable, path: path)
        }
    }

    /// A save writes one slot at a time, so one is always whole.
    /// - Returns: nil if both are damaged, or one is of a newer version.
    package static func newestContent(of file: [UInt8]) -> [UInt8]? {
        guard file.count == size else { return nil }
        let slots: [StateSlot] = [file[..<StateSlot.size], file[StateSlot.size...]].compactMap {
            StateSlot(bytes: Array($0))
        }
        guard slots.allSatisfy({ $0.version == StateSlot.currentVersion }) else { return nil }
        return slots.max { $0.generation < $1.generation }?.content
    }
}
