internal import AgentAPI

/// Shields the daemon from web traffic: each path is fetched at most once a second, however many clients ask.
actor DaemonCache {
    private struct Entry {
        let answer: Task<[UInt8], any Error>
        /// nil while the request is in flight.
        var expires: ContinuousClock.Instant?
    }

    private let fetch: @Sendable (String) async throws -> [UInt8]
    private let lifetime: Duration
    private var entries: [String: Entry] = [:]

    init(lifetime: Duration = .seconds(1), fetch: @escaping @Sendable (String) async throws -> [UInt8]) {
        self.lifetime = lifetime
        self.fetch = fetch
    }

    func get(_ path: String) async throws -> [UInt8] {
        if let entry: Entry = entries[path], entry.expires.map({ .now < $0 }) ?? true {
            return try await entry.answer.value
        }
        let answer: Task<[UInt8], any Error> = Task { try await fetch(path) }
        entries[path] = Entry(answer: answer)
        defer { entries[path]?.expires = .now + lifetime }
        return try await answer.value
    }

    func document<Document: Decodable & Sendable>(_ type: Document.Type, _ path: String) async throws -> Document {
        try APIClient.decode(type, await get(path))
    }
}
