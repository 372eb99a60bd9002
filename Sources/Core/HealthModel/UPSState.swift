/// What the UPS probe currently reports of all the UPSes that feed a node.
package enum UPSState: String, Codable, Sendable {
    case notReporting = "not-reporting"
    /// The probe reports, but has no current data.
    case unknown
    case onBattery = "on-battery"
    /// On battery and nearly empty, by repeated readings.
    case low
    /// On mains, with less than `ups.resume_charge`.
    case charging
    case charged

    package static let probe: String = "ups"
}

extension StateName {
    /// This UPS runs on battery or is switched off, while another may still feed the node from mains.
    package static let feedLost: StateName = StateName("feed-lost")
}

extension StandbyMark {
    /// The owner of the standbys that stop the workload before the battery ends. Agents that do not know it treat it as a drain.
    package static let upsOwner: String = "ups"
}
