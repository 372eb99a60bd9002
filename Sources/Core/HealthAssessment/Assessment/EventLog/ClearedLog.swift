package import HealthModel

/// What `forewarn clear` has acknowledged of a BMC's event log, as seen from outside the daemon.
package enum ClearedLog: Equatable, Sendable {
    case known(SELAcknowledgement)
    /// The daemon has never stored a state on this machine.
    case noDaemon
    /// The log belongs to another BMC than the one that the daemon reads.
    case otherServer
    /// With the cause, as a sentence.
    case unreadable(String)

    /// The acknowledged records in a log that was read from its beginning. A starting daemon ignores the same ones.
    package func recordIDs(in readings: [Reading]) -> [Int] {
        guard case .known(let position) = self, let status: SELStatus = readings.logStatuses.first,
            position.lastErase ?? status.lastErase == status.lastErase
        else { return [] }
        return readings.logEntries.filter { position.covers(recordID: $0.recordID, timestamp: $0.timestamp) }
            .map(\.recordID)
    }
}
