internal import HealthModel

/// What one sensor reading is worth before any rule looks at it.
enum ReadingQuality: Equatable, Sendable {
    case plausible
    /// A value that the hardware cannot have; the sentence says why. Never a finding about the hardware.
    case suspect(String)
    /// The BMC gave nothing: neither nominal nor bad.
    case unreadable
}

/// Physical bounds and sentinel values by unit. Half-open: `lowest..<limit`.
struct PlausibleRange: Sendable {
    let unit: SensorUnit
    let lowest: Double
    let limit: Double
    /// Values that a BMC gives for "none" or "all ones".
    let sentinels: [Double]
    let source: String

    static let rows: [PlausibleRange] = [
        PlausibleRange(
            unit: .celsius, lowest: -40, limit: 126, sentinels: [-1, 0],
            source:
                "silicon trips at or below 125 (processor data sheets, Tjunction); 127, 128 and 255 are a byte's ends"),
        PlausibleRange(
            unit: .fahrenheit, lowest: -40, limit: 259, sentinels: [-1, 0], source: "the same range, converted"),
        PlausibleRange(
            unit: .volts, lowest: -60, limit: 400, sentinels: [0],
            source: "telecom supply -60, mains 277 and HVDC 380; a running node has no rail at exactly 0"),
        PlausibleRange(
            unit: .rpm, lowest: 0, limit: 60_000, sentinels: [],
            source: "fastest 40 mm counter-rotating server fans: below 40000 (vendors' data sheets)"),
        PlausibleRange(unit: .amperes, lowest: -1_000, limit: 1_000, sentinels: [], source: "one node"),
        PlausibleRange(unit: .watts, lowest: 0, limit: 20_000, sentinels: [], source: "one node"),
        PlausibleRange(unit: .percent, lowest: 0, limit: 256, sentinels: [255], source: "a byte's end"),
        PlausibleRange(unit: .unknown, lowest: -1e9, limit: 1e9, sentinels: [], source: "IPMI 2.0 section 36.3"),
    ]

    static func row(for unit: SensorUnit) -> PlausibleRange? { rows.first { $0.unit == unit } }
}

extension SensorReading {
    /// So many event bits at once no sensor sets: presence with each of its faults is a register of ones.
    static let tooManyEventBits = 5

    /// A fan at 0 that the BMC does not judge is a fan that is not there.
    var isUnjudgedZero: Bool { value == 0 && state == .unknown }

    var quality: ReadingQuality { quality(afterBits: 0) }

    /// - Parameter known: the event bits of its last plausible reading.
    func quality(afterBits known: Int) -> ReadingQuality {
        guard let value else { return discreteQuality(afterBits: known) }
        guard value.isFinite else { return .suspect("\(name) gives no number") }
        if isUnjudgedZero { return .unreadable }
        guard let range = PlausibleRange.row(for: unit ?? .unknown) else { return .plausible }
        // Redfish gives hertz and joules unscaled, beyond the range of any IPMI reading.
        if (1e9..<1e13).contains(value), value != 0xFFFF_FFFF, ["Frequency", "Energy"].contains(sensorType) {
            return .plausible
        }
        if isStoppedFan, isCalledCritical { return .plausible }
        // The node runs on the other supply.
        if value == 0, unit == .volts, isCalledCritical, subject == .insideSupply { return .plausible }
        if value < range.lowest || value >= range.limit, !(isMargin && abs(value) < range.limit) {
            return .suspect("\(name) reads \(Evidence.value(value, unit)), which is physically implausible")
        }
        if range.sentinels.contains(value), !isMargin {
            return .suspect("\(name) reads exactly \(Evidence.value(value, unit)), which BMCs use for a missing value")
        }
        return .plausible
    }

    private func discreteQuality(afterBits known: Int) -> ReadingQuality {
        if eventType == .threshold { return eventBits == 0 && state == .unknown ? .unreadable : .plausible }
        // Faults that come one after another add up. One bit is the presence that came before them.
        let isSudden: Bool =
            (eventBits & ~known).nonzeroBitCount >= Self.tooManyEventBits - 1 || eventBits & 0xFF == 0xFF
        if eventBits.nonzeroBitCount >= Self.tooManyEventBits, isSudden {
            return .suspect("\(name) sets \(eventBits.nonzeroBitCount) event bits at once, which contradict each other")
        }
        // Offsets 0 and 5 of IPMI 2.0 table 42-2, type 0Bh.
        if eventType == .redundancy, eventBits & 0x21 == 0x21 {
            return .suspect("\(name) says both fully redundant and insufficient")
        }
        return .plausible
    }
}
