/// How many nodes an adapter may keep drained at once, so that a hot room or a bad rule cannot empty a cluster.
package enum DrainBudget: Equatable, Sendable, CustomStringConvertible {
    case nodes(Int)
    /// Rounded down, and at least one node.
    case percent(Int)

    package static let standard: DrainBudget = .percent(10)

    /// "2" or "10%".
    package init?(_ text: String) {
        let isShare: Bool = text.hasSuffix("%")
        guard let number = Int(text.dropLast(isShare ? 1 : 0)), number > 0, !isShare || number <= 100 else {
            return nil
        }
        self = isShare ? .percent(number) : .nodes(number)
    }

    package func limit(among total: Int) -> Int {
        switch self {
        case .nodes(let count): count
        case .percent(let share): max(1, total * share / 100)
        }
    }

    package var description: String {
        switch self {
        case .nodes(let count): "\(count)"
        case .percent(let share): "\(share)%"
        }
    }
}
