/// The promotions that a database has gone through: how often each node became its primary, and which did so last.
///
/// Each copy stores it beside its data, so it outlives a restored or lost CIB. It counts for each node, so that two copies
/// that were promoted without knowing of each other are told apart from an older and a newer one.
package struct Generation: Equatable, Sendable {
    package let primary: String
    private let promotions: [String: UInt32]

    /// Follows everything that is known.
    package init(promoting node: String, after known: [Generation]) {
        var counts: [String: UInt32] = known.reduce(into: [:]) { $0.merge($1.promotions, uniquingKeysWith: max) }
        counts[node] = min(counts[node] ?? 0, .max - 1) + 1
        (primary, promotions) = (node, counts)
    }

    /// "node-b node-a=1 node-b=1".
    package init?(text: String?) {
        let words: [Substring] = text?.split(whereSeparator: \.isWhitespace) ?? []
        var counts: [String: UInt32] = [:]
        for pair in words.dropFirst().map({ $0.split(separator: "=") }) {
            guard pair.count == 2, pair[0].utf8.allSatisfy({ (0x21...0x7E).contains($0) }), let count = UInt32(pair[1])
            else { return nil }
            counts[String(pair[0])] = count
        }
        guard let first: Substring = words.first, counts[String(first)] != nil else { return nil }
        (primary, promotions) = (String(first), counts)
    }

    package var text: String { ([primary] + promotions.map { "\($0)=\($1)" }.sorted()).joined(separator: " ") }

    /// It is the same as `other`, or has come from it.
    package func includes(_ other: Generation) -> Bool {
        other.promotions.allSatisfy { promotions[$0] ?? 0 >= $1 }
    }
}
