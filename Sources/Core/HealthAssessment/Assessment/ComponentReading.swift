package import HealthModel

/// The newest valid reading of one component by one probe, with the findings about that component.
package struct ComponentReading: Equatable, Sendable {
    package struct Value: Equatable, Sendable {
        package let name: QuantityName
        package let value: Double
        package let unit: QuantityUnit
        package let kind: Quantity.Kind
        /// The device's valid thresholds after overrides; nil if there are none.
        package let thresholds: SensorThresholds?
    }

    package let component: Component
    package let probe: String
    /// nil if the component never gave a valid reading.
    package let readAt: MonotonicInstant?
    /// False if `values` and `states` are only the last known ones.
    package let isFresh: Bool
    package let values: [Value]
    package let states: [String]
    /// `Measurement.identity`; of a BMC sensor, its "entity".
    package let identity: [String: String]
    /// Its name, after its entity if other sensors have the same name.
    package internal(set) var title: String?
    /// Of a drive: the layers above it.
    package internal(set) var carries: [Carried] = []
    /// Worst first.
    package internal(set) var findings: [Finding] = []
    /// An override hides all its findings.
    package internal(set) var isIgnored: Bool = false

    /// By the worst confirmed finding. A component with an unconfirmed fault or no fresh reading is never healthy.
    package var verdict: Verdict {
        let faults: [Finding] = findings.filter { $0.attention > .advisory }
        guard let worst = faults.filter({ $0.confidence == .confirmed }).map({ $0.partSeverity ?? $0.severity }).max()
        else {
            return isFresh && faults.isEmpty ? .healthy : .unknown
        }
        return worst >= .failing ? .failing : .warning
    }

    init(_ record: SensorRecord, probe: String, isFresh: Bool, overrides: OverrideSet) {
        let reading: SensorReading? = record.latest.first.map(overrides.applied(to:))
        component = record.component
        self.probe = probe
        readAt = record.readAt
        self.isFresh = isFresh
        values = reading.flatMap { Value($0, hasTurned: record.wasPresent) }.map { [$0] } ?? []
        identity = record.entity.map { ["entity": $0] } ?? [:]
        states = values.isEmpty ? reading?.eventWords ?? [] : []
    }

    init(_ record: MeasurementRecord, probe: String, isFresh: Bool) {
        var names: Set<QuantityName> = []
        component = record.component
        self.probe = probe
        readAt = record.readAt
        self.isFresh = isFresh
        values = record.quantities.filter { $0.value.isFinite && names.insert($0.name).inserted }.map(Value.init)
        identity = record.identity
        states = record.states.map(\.rawValue)
    }
}

extension ComponentReading.Value {
    fileprivate init?(_ reading: SensorReading, hasTurned: Bool) {
        guard let value = reading.value, value.isFinite else { return nil }
        let isFahrenheit: Bool = reading.unit == .fahrenheit
        func converted(_ value: Double) -> Double { isFahrenheit ? (value - 32) / 1.8 : value }
        let limits = BelievableThresholds(
            reading.thresholds, unit: reading.unit, isMargin: reading.hasMarginThresholds, hasTurned: hasTurned)
        self.init(
            name: .input, value: converted(value),
            unit: isFahrenheit ? .celsius : QuantityUnit(rawValue: reading.unit?.rawValue ?? "") ?? QuantityUnit.none,
            kind: .gauge, thresholds: Self.thresholds { limits[$0].map(converted) })
    }

    fileprivate init(_ quantity: Quantity) {
        self.init(
            name: quantity.name, value: quantity.value, unit: quantity.unit, kind: quantity.kind,
            thresholds: Self.thresholds { Self.limits[$0]?.value(in: quantity.limits) })
    }

    private static let limits: [ThresholdLevel: MeasurementCondition.Limit] = [
        .lowerCritical: .lowerCritical, .lowerNonCritical: .lowerWarning, .upperNonCritical: .upperWarning,
        .upperCritical: .upperCritical, .upperNonRecoverable: .upperEmergency,
    ]

    private static func thresholds(_ limit: (ThresholdLevel) -> Double?) -> SensorThresholds? {
        let all = SensorThresholds(
            lowerNonRecoverable: limit(.lowerNonRecoverable), lowerCritical: limit(.lowerCritical),
            lowerNonCritical: limit(.lowerNonCritical), upperNonCritical: limit(.upperNonCritical),
            upperCritical: limit(.upperCritical), upperNonRecoverable: limit(.upperNonRecoverable))
        return all == SensorThresholds() ? nil : all
    }
}
