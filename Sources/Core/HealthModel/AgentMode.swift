/// How far an agent may act, as it states to its peer. A mode from a newer version is kept as it is, and is not `act`.
package struct AgentMode: RawRepresentable, Codable, Hashable, Sendable, CustomStringConvertible,
    ExpressibleByStringLiteral
{
    package static let shadow: AgentMode = AgentMode(rawValue: "shadow")
    package static let act: AgentMode = AgentMode(rawValue: "act")

    package let rawValue: String

    package var description: String { rawValue }

    package init(rawValue: String) {
        self.rawValue = rawValue
    }

    package init(stringLiteral word: String) {
        rawValue = word
    }
}
