internal import HealthModel

/// How far the event log has been read: on which BMC, when, and up to which records. Stored in `decision.state`.
package struct SELMark: Codable, Equatable, Sendable {
    /// Enough of an entry to recognise it.
    struct Record: Codable, Equatable, Sendable {
        let id: Int
        let time: Int64?
        let sensor: Int?
        let data: [Int]?

        init(_ entry: SELEntry) {
            (id, time) = (entry.recordID, entry.timestamp ?? entry.uptime)
            (sensor, data) = (entry.sensorNumber, entry.eventData)
        }
    }

    /// The two clocks at one look.
    struct Clocks: Codable, Equatable, Sendable {
        /// Entries are dated in whole seconds, and a report is dated before the log is read.
        private static let slack: (before: Double, after: Double) = (10, 300)
        /// Clocks that differ by more than any time zone have not merely drifted.
        private static let largestDrift: Double = 86_400

        var wall: Int64
        var offset: Int64

        private var bmc: Double { Double(wall) + Double(offset) }

        /// Whether the BMC's clock had passed this time at this look, and has only run forwards until the later one.
        func hasRunOn(from timestamp: Int64, until later: Clocks) -> Bool {
            Double(timestamp) <= bmc + Self.slack.before && later.wall >= wall && later.offset == offset
        }

        /// Whether the BMC's clock showed this time between this look and a later one. It may have been set in between,
        /// so the time that has passed is counted forwards from the first look and backwards from the second.
        func passed(_ timestamp: Int64, until later: Clocks) -> Bool {
            let (elapsed, counted): (Double, Double) = (Double(later.wall) - Double(wall), later.bmc - bmc)
            let isWallDoubtful: Bool = elapsed < 0 || abs(counted - elapsed) <= Self.largestDrift
            let spans: [(start: Double, end: Double)] = [
                (bmc, bmc + max(0, elapsed, isWallDoubtful ? counted : 0)), (later.bmc - max(0, elapsed), later.bmc),
            ]
            return spans.contains {
                ($0.start - Self.slack.before...$0.end + Self.slack.after).contains(Double(timestamp))
            }
        }
    }

    /// More than one, because single records can be deleted.
    static let recordsPerLook: Int = 8
    /// Some records of an earlier look stay, in case the BMC showed only a part of its log.
    static let recordLimit: Int = 12

    private static let printLimit: Int = 32

    var guid: String?
    var clocks: Clocks
    /// The last ones that were read, in the log's order.
    var records: [Record] = []
    /// The latest time of any entry that was read.
    var latest: Int64?
    /// How many entries had that time. More may have followed within the same second.
    var latestCount: Int?
    /// The earliest.
    var earliest: Int64?
    /// Those of the entries with the earliest dates, sorted. A clock that is reset again passes these dates again, so there
    /// only the entry itself tells whether it has been read.
    private(set) var earliestPrints: [Int64]?
    /// IDs of records that stood in the log and could not be read.
    var unreadable: [Int] = []

    package var lastRecordID: Int? { records.last?.id }

    mutating func rememberEarliest(of entries: [SELEntry]) {
        earliestPrints = Array(
            Set((earliestPrints ?? []) + entries.compactMap(Self.print)).sorted().prefix(Self.printLimit))
    }

    /// The date and the event's three bytes, which no renumbering changes, as one number that sorts by date.
    private static func print(of entry: SELEntry) -> Int64? {
        entry.timestamp.map { time in
            (entry.eventData ?? []).prefix(3).reversed().enumerated().reduce(time << 24) {
                $0 | Int64($1.element & 0xFF) << (8 * $1.offset)
            }
        }
    }

    /// Whether the BMC's clock puts an entry among those that had been read. A date before all of them is a clock that was reset.
    func covers(_ entry: SELEntry, at now: Clocks) -> Bool {
        guard let time: Int64 = entry.timestamp, let latest, time <= latest, time >= earliest ?? .min else {
            return false
        }
        if let prints: [Int64] = earliestPrints, let print: Int64 = Self.print(of: entry), !prints.contains(print),
            prints.count < Self.printLimit || print < prints.last ?? .min
        {
            return false
        }
        return !clocks.passed(time, until: now) || clocks.hasRunOn(from: latest, until: now)
    }
}
