package import HealthModel

/// The recorded values of one series: a line of `forewarn history -o json`, and the answer to `GET /v1/history`.
package struct HistoryDocument: Codable, Equatable, Sendable {
    package var schema: String = "forewarn.sensor-history/1"
    package var series: Series
    /// Seconds since 1970.
    package var from: Int
    package var to: Int
    package var stepSeconds: Int
    /// Oldest first. A step without a fresh reading has no point.
    package var points: [Point]

    package struct Point: Codable, Equatable, Sendable {
        /// The start of the step, in seconds since 1970.
        package var time: Int
        package var min: Double
        package var mean: Double
        package var max: Double
    }
}

/// One quantity of one component, as last seen.
package struct Series: Codable, Equatable, Sendable {
    package var probe: String
    package var kind: String
    package var id: String
    package var quantity: String
    package var component: String
    package var unit: String
    package var thresholds: SensorThresholds?
    /// As in `SensorsDocument.Entry`.
    package var title: String?
    package var serial: String?

    var names: PartNames {
        PartNames(Component(kind: ComponentKind(rawValue: kind), id: id, name: component), title: title, serial: serial)
    }

    package var key: String { "\(probe)/\(kind)/\(id)/\(quantity)" }

    static let score: Series = Series(
        probe: "forewarn", kind: "node", id: "score", quantity: "input", component: "Health score", unit: "none")
}
