/// The values that the decision engine works with. Defaults are what is shipped; the lab prints its own.
package struct DecisionConfiguration: Codable, Equatable, Sendable {
    /// How many points the peer must be better by before it is a target.
    package var scoreMargin: Int
    /// Shortest time between two planned moves, whoever made the first (I3).
    package var moveInterval: Duration
    /// How long a node must be well before it is a target again, after its first evacuation.
    package var recoveryDwell: Duration
    /// The longest that further evacuations make of it.
    package var recoveryDwellLimit: Duration
    /// Else an evacuation ends only after a person has cleared the node.
    package var recoversByItself: Bool
    /// Planned moves in 24 hours; nil for no limit (I3 then rests on `moveInterval` alone).
    package var movesPerDay: Int?
    /// A peer whose statement has not changed for this long is unknown (I2).
    package var peerTimeToLive: Duration
    /// A cluster view older than this is read again before anything is decided on it (I2).
    package var viewTimeToLive: Duration
    /// How often the cluster is looked at while something is under way.
    package var watchInterval: Duration
    /// How long an evacuation may take before it is an alarm.
    package var vacateDeadline: Duration
    /// How long the node that goes first waits for the other to withdraw its intent.
    package var intentSettle: Duration
    /// What is done when both nodes suffer from what they share.
    package var environmentPlan: EnvironmentPlan
    /// How long both must have suffered from it.
    package var consolidateAfter: Duration
    /// The hosts of the NUT servers that this node reads; nil without a UPS.
    package var upsServers: [String]?
    /// How long a reading stays valid; nil unless that is longer than `peerTimeToLive`.
    private var longerReadingTimeToLive: Duration?

    package init(
        scoreMargin: Int = 10, moveInterval: Duration = .seconds(1800), recoveryDwell: Duration = .seconds(600),
        recoveryDwellLimit: Duration = .seconds(21_600), recoversByItself: Bool = true,
        movesPerDay: Int? = 2, peerTimeToLive: Duration = .seconds(45), viewTimeToLive: Duration = .seconds(2),
        watchInterval: Duration = .seconds(1), vacateDeadline: Duration = .seconds(120),
        intentSettle: Duration = .milliseconds(300), environmentPlan: EnvironmentPlan = .stay,
        consolidateAfter: Duration = .seconds(120)
    ) {
        self.environmentPlan = environmentPlan
        self.consolidateAfter = consolidateAfter
        self.scoreMargin = scoreMargin
        self.moveInterval = moveInterval
        self.recoveryDwell = recoveryDwell
        self.recoveryDwellLimit = max(recoveryDwell, recoveryDwellLimit)
        self.recoversByItself = recoversByItself
        self.movesPerDay = movesPerDay
        self.peerTimeToLive = peerTimeToLive
        self.viewTimeToLive = viewTimeToLive
        self.watchInterval = watchInterval
        self.vacateDeadline = vacateDeadline
        self.intentSettle = intentSettle
    }

    package mutating func allowForReadings(validFor timeToLive: Duration) {
        longerReadingTimeToLive = timeToLive > peerTimeToLive ? timeToLive : nil
    }

    /// How long a peer may still look unaffected by a shared cause, because its status or its reading is older than the cause.
    /// A nearly empty UPS cannot wait for an old reading to expire.
    func sharedCauseDelay(critical causes: [SharedCause]) -> Duration {
        causes.contains(.mains) ? peerTimeToLive : longerReadingTimeToLive ?? peerTimeToLive
    }
}

extension DecisionConfiguration {
    /// Whether a NUT server runs on this node; nil without a UPS.
    func hostsUPS(on node: String) -> Bool? {
        func short(_ host: String) -> String { host.prefix { $0 != "." }.lowercased() }
        return upsServers?.contains { ["localhost", "127", "::1", short(node)].contains(short($0)) }
    }

    package var dwellRule: RecoveryDwell.Rule {
        RecoveryDwell.Rule(first: recoveryDwell, limit: recoveryDwellLimit, endsByItself: recoversByItself)
    }
}
