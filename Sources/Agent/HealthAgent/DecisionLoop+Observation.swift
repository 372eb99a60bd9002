package import AgentAPI

extension DecisionLoop {
    package func sensors() -> SensorsDocument {
        let now = time.now()
        return SensorsDocument(node: localNode, readings: assessor.readings(at: now), at: now)
    }

    package func recentJournal() async -> [JournalDocument] {
        await recorder.tail(200)
    }
}
