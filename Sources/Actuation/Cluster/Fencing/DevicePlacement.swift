internal import FoundationEssentials

/// Which nodes may run a fence device. A fencer drops a device whose score on its node is negative, and uses any other,
/// started there or not.
struct DevicePlacement {
    private let scores: [String: [String: Int]]
    private let isOptIn: Bool
    private let base: Int

    init(_ cib: CIBReading, devices: Set<String>, at now: Date) {
        base = cib.health.strategy == "progressive" ? cib.health.base ?? 0 : 0
        // A health base gives every resource a score on every node.
        isOptIn = !PacemakerBoolean.holds(cib.options["symmetric-cluster"] ?? "true") && base == 0
        let index: ResourceIndex = ResourceIndex(cib)
        var scores: [String: [String: Int]] = [:]
        for location in cib.section("constraints") where location.name == "rsc_location" {
            let subjects: Set<String> = devices.intersection(index.subjects(of: location).flatMap(index.members))
            guard !subjects.isEmpty else { continue }
            for (node, points) in ConstraintReading.places(of: location, in: cib, at: now) {
                for device in subjects {
                    let sum: Int = scores[device]?[node] ?? 0
                    let isBanned: Bool = min(sum, points) <= -HealthOptions.infinity
                    scores[device, default: [:]][node] = isBanned ? -HealthOptions.infinity : sum + points
                }
            }
        }
        self.scores = scores
    }

    func allows(_ device: String, on node: String) -> Bool {
        scores[device]?[node].map { $0 > -HealthOptions.infinity && $0 + base >= 0 } ?? !isOptIn
    }
}
