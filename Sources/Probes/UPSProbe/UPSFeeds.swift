internal import HealthModel

/// Combines the UPSes of one node. It is on battery only if none has mains power, and nearly empty only if all are.
struct UPSFeeds: Sendable {
    enum Answer: Sendable {
        case status(UPSStatus)
        case failure(String)

        var status: UPSStatus? { if case .status(let status) = self { status } else { nil } }
    }

    /// A self-test, or the start of a generator, must not stop the workload behind a UPS whose runtime is always short.
    private static let briefOutage: Duration = .seconds(30)

    private let minimumRuntime: Duration
    private var onBatterySince: MonotonicInstant?
    /// Those seen without mains power in the present outage. One that falls silent then is taken to be empty, as upsmon does.
    private var discharging: Set<String> = []

    init(minimumRuntime: Duration) { self.minimumRuntime = minimumRuntime }

    mutating func measurements(_ answers: [String: Answer], at now: MonotonicInstant) -> [Measurement] {
        let known: [String: UPSStatus] = answers.compactMapValues(\.status)
        discharging = known.values.contains { $0.source == .mains } ? [] : discharging.union(known.keys)
        let isOnBattery: Bool = discharging.count == answers.count
        onBatterySince = isOnBattery ? onBatterySince ?? now : nil
        let minimumRuntime: Duration = onBatterySince?.age(at: now) ?? .zero < Self.briefOutage ? .zero : minimumRuntime
        let isEnding: Bool = known.values.allSatisfy {
            $0.source == .nothing || $0.isLow(minimumRuntime: minimumRuntime)
        }
        return answers.sorted { $0.key < $1.key }.map { device, answer in
            let component: Component = Component(kind: .battery, id: device, name: "UPS \(device)")
            switch answer {
            case .failure(let message): return Measurement(component: component, condition: .silent, message: message)
            case .status(let ups):
                var states: [StateName] =
                    switch ups.source {
                    case .mains: ups.isLow(minimumRuntime: minimumRuntime) ? [.working, .lowBattery] : [.working]
                    case .battery where isOnBattery: isEnding ? [.onBattery, .lowBattery] : [.onBattery]
                    case .battery, .nothing: [.feedLost]
                    }
                if ups.needsNewBattery { states.append(.batteryFailed) }
                return Measurement(
                    component: component, identity: ups.identity, quantities: ups.quantities, states: states.sorted())
            }
        }
    }
}
