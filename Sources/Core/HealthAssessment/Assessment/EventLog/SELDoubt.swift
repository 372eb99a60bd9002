/// The records that an ill BMC wrote, as releases up to 0.4.0 stored them: spans of IDs and times.
struct SELDoubt: Codable, Equatable, Sendable {
    private struct Span: Codable, Equatable, Sendable {
        var ids: ClosedRange<Int>
        /// nil for records without a time, which the log's erase time has to tell from later ones.
        var times: ClosedRange<Int64>?
        var lastErase: Int64?
    }

    private let spans: [Span]

    func covers(_ recordID: Int, _ timestamp: Int64?, lastErase: Int64) -> Bool {
        spans.contains { span in
            guard span.ids.contains(recordID) else { return false }
            return timestamp.map { span.times?.contains($0) == true }
                ?? (span.times == nil && span.lastErase == lastErase)
        }
    }
}
