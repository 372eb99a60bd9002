internal import HealthModel

/// Amounts of CPU, memory, pods and extended resources, in thousandths of their units.
struct Resources: Equatable, Sendable {
    private static let factors: [Substring: Double] = [
        "n": 1e-9, "u": 1e-6, "m": 1e-3, "": 1, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15, "E": 1e18,
        "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40, "Pi": 0x1p50, "Ei": 0x1p60,
    ]

    private var amounts: [String: Double]

    init(_ list: JSONValue? = nil) {
        amounts = (list?.stringMembers ?? [:]).compactMapValues { text in
            let suffix: Substring = text.suffix(text.reversed().prefix(while: \.isLetter).count)
            guard let number = Double(text.dropLast(suffix.count)), let factor = Self.factors[suffix] else {
                return nil
            }
            return (number * factor * 1000).rounded()
        }
    }

    subscript(name: String) -> Double { amounts[name] ?? 0 }

    static func + (left: Resources, right: Resources) -> Resources { left.merged(right, +) }

    func atLeast(_ other: Resources) -> Resources { merged(other, max) }

    func replaced(by other: Resources) -> Resources { merged(other) { $1 } }

    /// The first of these requests for which `capacity` has too little left.
    func shortage(beside used: Resources, in capacity: Resources) -> String? {
        amounts.filter { $0.value > 0 && $0.value + used[$0.key] > capacity[$0.key] }.keys.min()
    }

    private func merged(_ other: Resources, _ combine: (Double, Double) -> Double) -> Resources {
        var result: Resources = self
        result.amounts.merge(other.amounts, uniquingKeysWith: combine)
        return result
    }
}
