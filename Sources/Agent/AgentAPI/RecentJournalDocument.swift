/// The answer to `GET /v1/journal`. Unlike `explain`, it is cheap enough to poll.
package struct RecentJournalDocument: Codable, Equatable, Sendable {
    package var schema: String = "forewarn.journal/1"
    /// Oldest first.
    package var entries: [JournalDocument]

    package init(entries: [JournalDocument]) {
        self.entries = entries
    }
}
