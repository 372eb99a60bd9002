internal import HealthModel

/// The self-tests of a drive by its own clock, in power-on hours: the next diagnostic after an alarm.
package struct DriveTests: Equatable, Sendable {
    package var hours: Int
    /// When the newest test of the whole surface ended well.
    package var passedAt: Int?
    /// When the newest test that found a fault ended.
    package var failedAt: Int?

    package init(hours: Int, passedAt: Int? = nil, failedAt: Int? = nil) {
        self.hours = hours
        self.passedAt = passedAt
        self.failedAt = failedAt
    }

    /// nil of a drive that does not count its hours.
    init?(_ measurement: Measurement) {
        func hours(_ name: QuantityName) -> Int? {
            guard let value = measurement.quantities.first(where: { $0.name == name })?.value, value >= 0 else {
                return nil
            }
            return Int(exactly: value.rounded(.down))
        }
        guard let now = hours(.powerOnHours) else { return nil }
        self.init(hours: now, passedAt: hours(.extendedTestPassed), failedAt: hours(.selfTestFailed))
    }
}
