internal import Migrations

/// Decodes a copy of the decision state file, for a reader that must neither lock nor repair it.
package enum DecisionStateSnapshot {
    package static let size: Int = 2 * StateSlot.size

    /// A save writes one slot at a time, so one is always whole.
    /// - Returns: nil if nothing was ever saved.
    /// - Throws: `.newerVersion`, or `.unavailable` for anything else that is wrong.
    package static func decode<Content: Decodable>(_ file: [UInt8], of path: String) throws(DecisionStateError)
        -> Content?
    {
        guard file.count == size else { throw DecisionStateError(.unavailable, path: path) }
        let slots: [StateSlot] = [file[..<StateSlot.size], file[StateSlot.size...]].compactMap {
            StateSlot(bytes: Array($0))
        }
        if let version: UInt32 = slots.map(\.version).max(), version > StateSlot.currentVersion {
            throw DecisionStateError(newer: Int(version), path: path)
        }
        guard let content: [UInt8] = slots.max(by: { $0.generation < $1.generation })?.content else {
            throw DecisionStateError(.unavailable, path: path)
        }
        guard !content.isEmpty else { return nil }
        do {
            return try StoredFormat.decisionState.decode(Content.self, from: content)
        } catch {
            if case .newer(let format) = error { throw DecisionStateError(newer: format, path: path) }
            throw DecisionStateError(.unavailable, path: path)
        }
    }
}
