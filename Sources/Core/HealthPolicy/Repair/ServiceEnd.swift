import HealthModel

/// Tells a service that has died from one that has published its result just after the CIB was read.
struct ServiceEnd: Sendable {
    /// For the service's last word to pass from attrd into the CIB.
    private static let writeDelay: Duration = .seconds(2)

    /// When the service was first found to have ended, with a record that says otherwise.
    private var endedBy: MonotonicInstant?

    /// Whether the record can be judged. Call only while the service neither runs nor is about to.
    mutating func isFinal(recordIsUnderWay: Bool, readAt: MonotonicInstant, at now: MonotonicInstant) -> Bool {
        let since: MonotonicInstant = endedBy.take() ?? now
        guard recordIsUnderWay, readAt < since.advanced(by: Self.writeDelay) else { return true }
        endedBy = since
        return false
    }

    /// The record has to be read again.
    func awaitsReading(at now: MonotonicInstant) -> Bool { endedBy.map { $0.age(at: now) >= Self.writeDelay } == true }
}
