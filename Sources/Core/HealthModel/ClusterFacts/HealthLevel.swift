/// How fit a node declares itself to run workload. Lower is worse.
///
/// A level that another version or an operator wrote keeps its place in the order, and its value.
package struct HealthLevel: Hashable, Comparable, Sendable {
    /// The transient node attribute that holds it.
    package static let attribute: String = "forewarn-level"
    /// The permanent one, which exists only while the node is `marked`.
    package static let markAttribute: String = "forewarn-mark"

    package static let observe: HealthLevel = HealthLevel(wireValue: 0)
    package static let avoid: HealthLevel = HealthLevel(wireValue: -500)
    package static let evacuate: HealthLevel = HealthLevel(wireValue: -60000)
    /// The node is about to stop, so even an evacuated peer is a better place.
    package static let urgent: HealthLevel = HealthLevel(wireValue: -70000)
    /// The permanent level of a node without a fault that can corrupt data.
    package static let unmarked: HealthLevel = HealthLevel(wireValue: -500)
    /// The permanent level of a node with one.
    package static let marked: HealthLevel = HealthLevel(wireValue: -60000)

    /// The number in node attributes, messages between programs and stored files.
    package let wireValue: Int

    package init(wireValue: Int) { self.wireValue = wireValue }

    package var isEvacuation: Bool { self <= .evacuate }

    package static func < (left: HealthLevel, right: HealthLevel) -> Bool { left.wireValue < right.wireValue }
}

extension HealthLevel: Codable {
    package init(from decoder: any Decoder) throws { wireValue = try Int(from: decoder) }

    package func encode(to encoder: any Encoder) throws { try wireValue.encode(to: encoder) }
}

extension HealthLevel: CustomStringConvertible {
    package var description: String { String(wireValue) }
}

extension AttributeReading {
    /// nil if it is absent or malformed.
    package var level: HealthLevel? {
        if case .integer(let value) = self { HealthLevel(wireValue: value) } else { nil }
    }

    /// Of a permanent level. A value that is not a number may be a damaged mark.
    package var isMark: Bool { level.map { $0 <= .marked } ?? (self != .absent) }

    package init(_ level: HealthLevel) { self = .integer(level.wireValue) }
}

extension PeerStatement.Intent {
    package var level: HealthLevel { HealthLevel(wireValue: value) }
}
