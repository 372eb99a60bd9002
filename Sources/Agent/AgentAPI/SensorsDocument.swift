package import HealthModel

/// The answer to `GET /v1/sensors`: the newest reading of every component of one node.
package struct SensorsDocument: Codable, Equatable, Sendable {
    package static let currentSchema: String = "forewarn.sensors/1"

    package var schema: String = SensorsDocument.currentSchema
    package var node: String
    /// Sorted by kind, id and probe, which together are unique.
    package var components: [Entry]

    package init(node: String, components: [Entry]) {
        self.node = node
        self.components = components
    }

    /// One component as one probe reads it.
    package struct Entry: Codable, Equatable, Sendable {
        /// Stable across restarts.
        package var id: String
        package var name: String
        package var kind: ComponentKind
        package var probe: String
        /// "healthy", "warning", "failing", "unknown", or "ignored" by an override.
        package var verdict: String
        /// False if `values` and `states` are only the last known ones.
        package var fresh: Bool
        /// Age of `values` and `states`; nil if the component never gave a valid reading.
        package var ageMilliseconds: Int64?
        /// Empty for a discrete sensor.
        package var values: [Value]
        /// "Presence detected", "carrier-up".
        package var states: [String]
        /// IDs of the component's findings, worst first.
        package var findings: [String]
        package var part: Part?
        /// `name` after its entity, if other sensors have the same name; otherwise nil.
        package var title: String?
        /// Of a drive, if known.
        package var sizeBytes: Int64?
        /// Of a drive: its arrays, replicas and mounts.
        package var uses: [String]?

        package var names: PartNames {
            PartNames(Component(kind: kind, id: id, name: name), title: title, serial: part?.serial)
        }

        package init(
            id: String, name: String, kind: ComponentKind, probe: String, verdict: String, fresh: Bool = true,
            ageMilliseconds: Int64? = nil, values: [Value] = [], states: [String] = [], findings: [String] = []
        ) {
            self.id = id
            self.name = name
            self.kind = kind
            self.probe = probe
            self.verdict = verdict
            self.fresh = fresh
            self.ageMilliseconds = ageMilliseconds
            self.values = values
            self.states = states
            self.findings = findings
        }
    }

    package struct Value: Codable, Equatable, Sendable {
        /// Unique within its component: "input" for a plain sensor, otherwise for example "pending-sectors".
        package var name: String
        /// Always finite.
        package var value: Double
        /// Fahrenheit is converted to Celsius.
        package var unit: QuantityUnit
        package var kind: Quantity.Kind
        /// The device's valid thresholds after overrides, in `unit`; nil if there are none.
        package var thresholds: SensorThresholds?

        package init(
            name: String = "input", value: Double, unit: QuantityUnit, kind: Quantity.Kind = .gauge,
            thresholds: SensorThresholds? = nil
        ) {
            self.name = name
            self.value = value
            self.unit = unit
            self.kind = kind
            self.thresholds = thresholds
        }
    }
}
