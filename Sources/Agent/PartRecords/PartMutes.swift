internal import AgentAPI

/// The mutes of single parts.
struct PartMutes: Codable, Equatable, Sendable {
    private static let limit: Int = 64

    private(set) var mutes: [NotificationsDocument.Mute] = []

    mutating func advance(to now: Clocks) { mutes = mutes.compactMap { $0.running(at: now) } }

    mutating func add(_ mute: NotificationsDocument.Mute) {
        mutes = mutes.filter { $0.components != mute.components }.suffix(Self.limit - 1) + [mute]
    }

    /// - Parameter keys: of components; nil for all.
    /// - Returns: whether there was any.
    mutating func end(_ keys: [String]?) -> Bool {
        let before: Int = mutes.count
        mutes.removeAll { mute in keys.map { !Set($0).isDisjoint(with: mute.components ?? []) } ?? true }
        return mutes.count < before
    }
}
