package import AgentAPI

/// The mutes of single parts.
package struct PartMutes: Codable, Sendable {
    private static let limit: Int = 64

    private var mutes: [NotificationsDocument.Mute] = []

    package init() {}

    package func active(at wall: Int64) -> [NotificationsDocument.Mute] { mutes.filter { $0.until > wall } }

    package mutating func add(_ mute: NotificationsDocument.Mute, at wall: Int64) {
        mutes = active(at: wall).filter { $0.components != mute.components }.suffix(Self.limit - 1) + [mute]
    }

    /// - Parameter keys: of components; nil for all.
    /// - Returns: whether any was active.
    package mutating func end(_ keys: [String]?, at wall: Int64) -> Bool {
        let before: [NotificationsDocument.Mute] = active(at: wall)
        mutes = before.filter { mute in keys.map { Set($0).isDisjoint(with: mute.components ?? []) } ?? false }
        return mutes.count < before.count
    }
}
