import HealthModel

/// The engine as stored in `forewarn-history/1`. The property names here and in `DecisionState` are a file format: never rename
/// one, and make new ones optional. Each component converts its own members in `init(_:)` and `save(to:)`.
package struct EngineCheckpoint: Codable, Equatable, Sendable {
    package var configuration: DecisionConfiguration
    package var state: DecisionState
    var peers: [String: Peer] = [:]
    var announced: Announcement?
    var backOffUntil: MonotonicInstant?
    var yieldedTo: String?
    var wellSince: MonotonicInstant?
    var aloneAt: MonotonicInstant?
    var causesSharedSince: [String: MonotonicInstant]?
    var oneSided: OneSided?
    var retryAfter: [String: MonotonicInstant] = [:]
    var failing: [String: Failure]?
    var refusedSince: [String: MonotonicInstant]?
    var withoutFencerSince: MonotonicInstant?
    var unknownSince: [String: MonotonicInstant]?
    var unprovedSince: MonotonicInstant?
    var drainedSince: MonotonicInstant?
    var busySince: MonotonicInstant?
    var migrations: Migrations?
    var preferencesCheckedAt: String?
    var linkDownAt: MonotonicInstant?
    var chargedSince: MonotonicInstant?
    var upsSilentSince: MonotonicInstant?
    var normalSince: MonotonicInstant?

    struct Peer: Codable, Equatable {
        let content: StatementReading
        let readAt: MonotonicInstant
        let boot: String?
        let sequence: UInt64
        let provedAt: MonotonicInstant?
        let leftBoots: [String]
        let other: Series?
    }

    struct Series: Codable, Equatable {
        let boot: String
        var sequence: UInt64
        var growths: Int = 0
    }

    struct Announcement: Codable, Equatable {
        let intent: PeerStatement.Intent
        let at: MonotonicInstant
        let rounds: Int
        let published: Bool
        let publishedAt: MonotonicInstant?
    }

    struct OneSided: Codable, Equatable {
        let since: MonotonicInstant
        let causes: [SharedCause]
    }

    struct Failure: Codable, Equatable {
        let since: MonotonicInstant
        let last: MonotonicInstant
        let message: String
    }

    struct Migrations: Codable, Equatable {
        let attempts: [String: MigrationAttempts]
    }

    struct MigrationAttempts: Codable, Equatable {
        var count: Int = 0
        /// nil while a retry is under way.
        var blockedSince: MonotonicInstant?
    }
}

extension Collection {
    var nilIfEmpty: Self? { isEmpty ? nil : self }
}
