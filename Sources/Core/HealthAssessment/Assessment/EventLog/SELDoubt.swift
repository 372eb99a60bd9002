/// The records that an ill BMC wrote, however many, in a few bytes: they are still in the log at the next start.
///
/// Spans of ids and times, and more than one: an ill BMC may date a record years ahead, and a single span would cover every
/// real error until then.
struct SELDoubt: Codable, Equatable, Sendable {
    private static let mostSpans = 16
    /// Records that are further apart by the BMC's clock, in seconds, get spans of their own while there is room.
    private static let longestPause: UInt64 = 600

    private struct Span: Codable, Equatable, Sendable {
        var ids: ClosedRange<Int>
        /// nil for records without a time, which the log's erase time has to tell from later ones.
        var times: ClosedRange<Int64>?
        var lastErase: Int64?

        /// Seconds by which it would have to grow; the greatest value for a record of another kind.
        func distance(to time: Int64?, lastErase: Int64?) -> UInt64 {
            guard let time, let times else {
                return time == nil && self.times == nil && lastErase == self.lastErase ? 0 : .max
            }
            if times.contains(time) { return 0 }
            let gap = time < times.lowerBound ? times.lowerBound &- time : time &- times.upperBound
            return min(UInt64(truncatingIfNeeded: gap), .max - 1)
        }
    }

    private var spans: [Span] = []

    mutating func add(_ recordID: Int, _ timestamp: Int64?, lastErase: Int64?) {
        // Those without a time under an earlier erase time cover nothing any more: one such span is enough.
        if timestamp == nil { spans.removeAll { $0.times == nil && $0.lastErase != lastErase } }
        let distances = spans.map { $0.distance(to: timestamp, lastErase: lastErase) }
        guard let nearest = distances.indices.min(by: { distances[$0] < distances[$1] }),
            distances[nearest] <= Self.longestPause || spans.count >= Self.mostSpans && distances[nearest] != .max
        else {
            spans.append(Span(ids: recordID...recordID, times: timestamp.map { $0...$0 }, lastErase: lastErase))
            return
        }
        let span = spans[nearest]
        spans[nearest].ids = span.ids.widened(to: recordID)
        if let timestamp { spans[nearest].times = span.times?.widened(to: timestamp) }
    }

    func covers(_ recordID: Int, _ timestamp: Int64?, lastErase: Int64) -> Bool {
        spans.contains { $0.ids.contains(recordID) && $0.distance(to: timestamp, lastErase: lastErase) == 0 }
    }
}

extension ClosedRange {
    fileprivate func widened(to value: Bound) -> Self { Swift.min(lowerBound, value)...Swift.max(upperBound, value) }
}
