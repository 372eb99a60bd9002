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
        isOptIn = !cib.isSymmetric && base == 0
        var scores: [String: [String: Int]] = [:]
        for location in cib.constraints.locations {
            let subjects: Set<String> = devices.intersection(location.resources.flatMap(cib.resources.members))
            guard !subjects.isEmpty else { continue }
            for (node, points) in cib.nodes.places(of: location, at: now) {
                for device in subjects {
                    let sum: Int = scores[device]?[node] ?? 0
                    let isBanned: Bool = min(sum, points) <= -Score.infinity
                    scores[device, default: [:]][node] = isBanned ? -Score.infinity : sum + points
                }
            }
        }
        self.scores = scores
    }

    func allows(_ device: String, on node: String) -> Bool {
        scores[device]?[node].map { $0 > -Score.infinity && $0 + base >= 0 } ?? !isOptIn
    }
}
