/// How often the error counts of one problem have doubled.
struct CounterGrowth: Codable, Sendable {
    /// By quantity: its value when the problem began, or when it last doubled.
    private var bases: [String: Double] = [:]
    private var highest: [String: Double] = [:]
    private(set) var doublings: Int = 0

    /// - Returns: whether a count is the highest so far.
    mutating func read(_ counts: [String: Double]) -> Bool {
        let hasDoubled: Bool = counts.contains { $1 >= 2 * (bases[$0] ?? .infinity) }
        if hasDoubled { doublings += 1 }
        // A message shows every count, so all start again from it.
        bases.merge(counts) { hasDoubled ? max($0, $1) : $0 }
        defer { highest.merge(counts, uniquingKeysWith: max) }
        return counts.contains { $1 > highest[$0] ?? .infinity }
    }
}
