/// A loss of contact between the nodes of a pair, after which a fence agent withdrew its request.
package struct NetworkOutage: Codable, Equatable, Sendable {
    /// The fence agent writes it, and the actuator reads it.
    package static let path: String = "/run/fence_forewarn/outages"
    /// Pacemaker's last attempts fail within so many seconds of the return.
    private static let aftermath: Int64 = 15

    /// Seconds since 1970.
    package var beganAt: Int64
    package var endedAt: Int64

    package init(beganAt: Int64, endedAt: Int64) { (self.beganAt, self.endedAt) = (beganAt, endedAt) }

    package var sentence: String {
        "The nodes lost contact for about \(endedAt - beganAt) s, and the fencing was withdrawn when they regained it."
    }

    package func covers(_ time: Int64) -> Bool { beganAt <= time && time <= endedAt + Self.aftermath }

    package func overlaps(_ other: NetworkOutage) -> Bool { beganAt < other.endedAt && other.beganAt < endedAt }

    /// Reads "BEGAN-ENDED,BEGAN-ENDED". Entries that overlap, as from both nodes or from two attempts, become one.
    package static func list(_ text: String) -> [NetworkOutage] {
        let all: [NetworkOutage] = text.split(separator: ",").compactMap { entry in
            let times: [Int64] = entry.split(separator: "-").compactMap { UInt32($0) }.map(Int64.init)
            return times.count == 2 ? NetworkOutage(beganAt: times[0], endedAt: times[1]) : nil
        }
        return all.sorted { $0.beganAt < $1.beganAt }.reduce(into: []) { merged, outage in
            if merged.last?.overlaps(outage) != true { merged.append(outage) }
        }
    }

    /// Of the last ten.
    package static func text(_ outages: [NetworkOutage]) -> String {
        outages.suffix(10).map { "\($0.beganAt)-\($0.endedAt)" }.joined(separator: ",")
    }
}
