internal import HealthModel

/// One UPS that feeds both nodes of a pair. It never runs quite empty.
struct SimulatedUPS {
    /// The mains failure.
    var outage: Range<SimulatedTime>?
    /// The nodes that get no current data.
    var stale: NodeSet = NodeSet()

    /// - Parameter period: of the readings. The battery is low after 20, and takes 3 to charge.
    func state(seenBy node: Int, at now: SimulatedTime, period: SimulatedTime) -> UPSState {
        guard !stale.contains(node) else { return .unknown }
        guard let outage, now < outage.upperBound + 3 * period else { return .charged }
        return now >= outage.upperBound ? .charging : now < outage.lowerBound + 20 * period ? .onBattery : .low
    }

    static func report(_ state: UPSState, at instant: MonotonicInstant) -> ProbeReport {
        let component: Component = Component(kind: .battery, id: "ups", name: "UPS")
        let measurement: Measurement =
            switch state {
            case .unknown, .notReporting: Measurement(component: component, condition: .silent, message: "Data stale")
            case .onBattery: Measurement(component: component, states: [.onBattery])
            case .low: Measurement(component: component, states: [.lowBattery, .onBattery])
            case .charging, .charged:
                Measurement(
                    component: component, quantities: [Quantity(.batteryCharge, state == .charged ? 90 : 20, .percent)],
                    states: [.working])
            }
        return ProbeReport(
            probe: UPSState.probe, source: "simulated", sequence: 0, observedAt: instant, wallTime: 0,
            durationMilliseconds: 1,
            outcome: .complete, readings: [.measurement(measurement)])
    }
}
