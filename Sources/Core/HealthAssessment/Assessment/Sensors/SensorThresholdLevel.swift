internal import HealthModel

/// One of a sensor's six thresholds.
enum ThresholdLevel: Int, Sendable, CaseIterable {
    case lowerNonCritical
    case lowerCritical
    case lowerNonRecoverable
    case upperNonCritical
    case upperCritical
    case upperNonRecoverable

    var isUpper: Bool { rawValue >= ThresholdLevel.upperNonCritical.rawValue }
    /// 1 non-critical, 2 critical, 3 non-recoverable.
    var rank: Int { rawValue % 3 + 1 }
    /// Its bit in the answer to Get Sensor Reading (IPMI 2.0 section 35.14 byte 4).
    var bit: Int { 1 << rawValue }
    /// The event offset that means "crossed outwards" (IPMI 2.0 table 42-2): going low for the lower three, going high
    /// for the upper three. The other six offsets are the way back and no news.
    var outwardOffset: Int { isUpper ? 2 * rawValue + 1 : 2 * rawValue }

    var words: String {
        switch self {
        case .lowerNonCritical: "lower non-critical"
        case .lowerCritical: "lower critical"
        case .lowerNonRecoverable: "lower non-recoverable"
        case .upperNonCritical: "upper non-critical"
        case .upperCritical: "upper critical"
        case .upperNonRecoverable: "upper non-recoverable"
        }
    }

    func limit(in thresholds: SensorThresholds) -> Double? {
        switch self {
        case .lowerNonCritical: thresholds.lowerNonCritical
        case .lowerCritical: thresholds.lowerCritical
        case .lowerNonRecoverable: thresholds.lowerNonRecoverable
        case .upperNonCritical: thresholds.upperNonCritical
        case .upperCritical: thresholds.upperCritical
        case .upperNonRecoverable: thresholds.upperNonRecoverable
        }
    }
}

/// The thresholds of a reading that can be believed.
///
/// Some BMCs fill thresholds that nobody set with 0, -1 or all ones, and then call a sensor at 47 celsius fatal. Such a
/// threshold is left out together with the BMC's bit for it, which compares with the same number.
struct BelievableThresholds {
    private var limits: [ThresholdLevel: Double] = [:]
    /// Those that were left out because they contradict each other.
    private var disordered: [ThresholdLevel: Double] = [:]
    /// Bits of Get Sensor Reading that compare with a threshold that was left out.
    private(set) var disbelievedBits = 0

    /// - Parameter hasTurned: a fan that stands still at a limit of 0 is one that has stopped, and no header without one.
    init(_ thresholds: SensorThresholds?, unit: SensorUnit?, isMargin: Bool, hasTurned: Bool = false) {
        guard let thresholds else { return }
        for level in ThresholdLevel.allCases {
            guard let limit = level.limit(in: thresholds) else { continue }
            let isZero = hasTurned && unit == .rpm && !level.isUpper
            if limit.isFinite, isMargin || isZero || !BelievableThresholds.isSentinel(limit, level: level, unit: unit) {
                limits[level] = limit
            } else {
                disbelievedBits |= level.bit
            }
        }
        guard !isOrdered else { return }
        // Thresholds that contradict each other say nothing; what the BMC makes of them is all that is left. On a negative rail
        // they run the other way round, and say nothing against the BMC either.
        (limits, disordered) = ([:], limits.filter { $0.value >= 0 })
    }

    subscript(level: ThresholdLevel) -> Double? { limits[level] }

    /// Of thresholds out of order: one that speaks against the BMC's claim that `value` is at `level`. Which of them is wrong nobody
    /// can tell, so the claim needs a second one: a milder threshold that is crossed and in order with its own, or all milder ones.
    /// Without a value nothing bears it out.
    func limit(against level: ThresholdLevel, at value: Double?, unit: SensorUnit?) -> Double? {
        guard !disordered.isEmpty else { return nil }
        let own = disordered[level]
        let milder = ThresholdLevel.allCases.filter { $0.isUpper == level.isUpper && $0.rank < level.rank }
            .compactMap { disordered[$0] }
        guard let value else { return own ?? milder.first }
        func inside(_ limit: Double) -> Double { level.isUpper ? limit - value : value - limit }
        if let own, inside(own) > SensorMargin.margin(of: own, unit: unit) * SensorMargin.contradiction { return own }
        if let own, milder.contains(where: { inside($0) <= min(0, inside(own)) }) { return nil }
        return milder.first { inside($0) > 0 }
    }

    private var isOrdered: Bool {
        let ascending: [ThresholdLevel] = [
            .lowerNonRecoverable, .lowerCritical, .lowerNonCritical, .upperNonCritical, .upperCritical,
            .upperNonRecoverable,
        ]
        let present = ascending.compactMap { limits[$0] }
        return zip(present, present.dropFirst()).allSatisfy { $0 <= $1 }
    }

    private static func isSentinel(_ limit: Double, level: ThresholdLevel, unit: SensorUnit?) -> Bool {
        // Of a header without a fan.
        guard level.isUpper else { return unit == .rpm && limit == 0 }
        if limit == 0 || limit == -1 { return true }
        return unit == .celsius && limit < 0
    }
}
