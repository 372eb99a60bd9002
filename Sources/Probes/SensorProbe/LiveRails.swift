internal import HealthModel

/// Remembers which rails were seen above a lower limit that somebody set. A board chip's input at 0 volts is taken for a pin that
/// nothing is connected to (`HwmonPlausibility`); of one of these it is known that something is.
struct LiveRails {
    /// So many readings make a rail of it: a single one may be noise on an open pin.
    private static let enough = 5

    /// Such readings by component id; no more are counted than make a rail.
    private var seen: [String: Int] = [:]

    /// The measurement as it is with this memory: an alarm and no value, because the node runs, so that it may be the chip.
    mutating func completed(_ measurement: Measurement) -> Measurement {
        let component = measurement.component
        guard component.kind == .voltage, measurement.condition == .answered else { return measurement }
        if let input = measurement.quantities.first(where: { $0.name == .input }) {
            if let lowest = input.limits?.lowerWarning ?? input.limits?.lowerCritical, lowest > 0, input.value >= lowest
            {
                seen[component.id] = min(Self.enough, seen[component.id, default: 0] + 1)
            }
            return measurement
        }
        guard measurement.says(.unconnected), seen[component.id] == Self.enough else { return measurement }
        var dead = measurement
        dead.states = [.alarm]
        dead.notes = ["\(component.name) was seen within its limits and reads nothing now."]
        return dead
    }
}
