internal import HealthModel

/// Doubts the "off" of a BMC that says that it is starting: it may not know the chassis' state yet.
///
/// Some BMCs always say so, and know the state all the same. One is believed if it also said so beside "on" and has
/// answered ever since, so that it cannot have restarted in between.
struct StartingBMCGuard: Hashable {
    static let doubt: String =
        "it says \"off\" while it is starting or being updated, which is not trusted; restart the BMC if that does not end"

    private let longestSilence: Duration
    /// nil until it was asked beside "on", and again when it may have restarted.
    private var startsWhileOn: Bool?
    private var answeredAt: MonotonicInstant?
    /// Whether the last reading was an "off" that does not count.
    private(set) var isDoubted: Bool = false

    init(powerWait: Duration) {
        // No BMC restarts in less, and a slow one needs most of it for a new session.
        longestSilence = .seconds(5) + powerWait
    }

    /// Takes every reading.
    /// - Returns: whether the BMC must be asked if it is starting.
    mutating func needsAnswer(about state: ChassisPowerState, at instant: MonotonicInstant) -> Bool {
        if let answeredAt, answeredAt.age(at: instant) > longestSilence { startsWhileOn = nil }
        answeredAt = instant
        isDoubted = false
        return switch state {
        case .on: startsWhileOn == nil
        case .off: startsWhileOn != true
        case .unknown: false
        }
    }

    mutating func answered(_ isStarting: Bool, beside state: ChassisPowerState) {
        if state == .on { startsWhileOn = isStarting } else { isDoubted = isStarting }
    }

    mutating func failed(_ error: PowerError) {
        // An error code is an answer, and normal while the chassis changes.
        if ![.bmcError, .busy, .commandRejected].contains(error.code) { startsWhileOn = nil }
    }
}
