/// The terms that a database's primaries have served: how many each node has begun or ended, and whose was the last.
///
/// Each copy stores it beside its data, so it outlives a restored or lost CIB. It counts for each node, so that two copies
/// that were promoted without knowing of each other are told apart from an older and a newer one.
package struct Generation: Equatable, Sendable {
    private static let restoresName: String = "#restores"

    package let primary: String
    /// How often an operator has gone back to a backup. The copies from before have writes that never happened since.
    package let restores: UInt32
    private let counts: [String: UInt32]

    /// Follows everything that is known.
    /// - Parameter isRestore: the node's data is a backup.
    package init(promoting node: String, after known: [Generation], isRestore: Bool = false) {
        func next(_ count: UInt32?) -> UInt32 { min(count ?? 0, .max - 1) + 1 }
        var merged: [String: UInt32] = known.reduce(into: [:]) { $0.merge($1.counts, uniquingKeysWith: max) }
        merged[node] = next(merged[node])
        let earlier: UInt32 = known.map(\.restores).max() ?? 0
        (primary, counts, restores) = (node, merged, isRestore ? next(earlier) : earlier)
    }

    /// "node-b node-a=1 node-b=1".
    package init?(text: String?) {
        let words: [Substring] = text?.split(whereSeparator: \.isWhitespace) ?? []
        var read: [String: UInt32] = [:]
        for pair in words.dropFirst().map({ $0.split(separator: "=") }) {
            guard pair.count == 2, pair[0].utf8.allSatisfy({ (0x21...0x7E).contains($0) }), let count = UInt32(pair[1])
            else { return nil }
            read[String(pair[0])] = count
        }
        restores = read.removeValue(forKey: Self.restoresName) ?? 0
        guard let first: Substring = words.first, read[String(first)] != nil else { return nil }
        (primary, counts) = (String(first), read)
    }

    package var text: String {
        let last: [String] = restores > 0 ? ["\(Self.restoresName)=\(restores)"] : []
        return ([primary] + counts.map { "\($0)=\($1)" }.sorted() + last).joined(separator: " ")
    }

    /// It is the same as `other`, or came later and knew of it.
    package func includes(_ other: Generation) -> Bool { other.counts.allSatisfy { counts[$0] ?? 0 >= $1 } }
}
