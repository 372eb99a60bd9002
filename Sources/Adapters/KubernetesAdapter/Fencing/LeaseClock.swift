internal import HealthModel

/// Measures how long each kubelet has not renewed its Lease. Only the other Leases move this clock, so an API server that is
/// away or hangs makes no node look silent.
struct LeaseClock: Sendable {
    struct Lease: Sendable {
        let node: String
        /// A kubelet renews four times in its Lease's duration, by default every 10 s, and may be a little late.
        let limit: Duration

        init(_ node: String, seconds: Int? = nil) {
            (self.node, limit) = (node, .seconds(min(max(40, seconds ?? 40), 86_400)) * 3 / 10)
        }

        init(_ json: JSONValue) {
            self.init(json["metadata", "name"]?.string ?? "", seconds: json["spec", "leaseDurationSeconds"]?.integer)
        }
    }

    private var limits: [String: Duration] = [:]
    private var renewedAt: [String: MonotonicInstant] = [:]
    /// The first and the last arrival without a gap between, and how long the next may take.
    private var span: (start: MonotonicInstant, end: MonotonicInstant, limit: Duration)?

    mutating func renewed(_ lease: Lease, at now: MonotonicInstant) {
        (renewedAt[lease.node], limits[lease.node]) = (now, lease.limit)
        let start: MonotonicInstant? = span.flatMap {
            $0.end.age(at: now) < min($0.limit, lease.limit) ? $0.start : nil
        }
        span = (start ?? now, now, lease.limit)
    }

    /// - Parameter leases: those of a new listing.
    mutating func interrupt(listing leases: [Lease] = []) {
        span = nil
        for lease in leases { limits[lease.node] = lease.limit }
    }

    func limit(of node: String) -> Duration { limits[node] ?? Lease(node).limit }

    /// Whether a node that had stopped at the start of the present arrivals would be silent now.
    func isMeasuring(at now: MonotonicInstant) -> Bool {
        span.map { $0.end.age(at: now) < $0.limit && $0.start.age(at: $0.end) >= $0.limit } == true
    }

    func isSilent(_ node: String, at now: MonotonicInstant) -> Bool {
        guard let span, span.end.age(at: now) < span.limit else { return false }
        return max(span.start, renewedAt[node] ?? span.start).age(at: span.end) >= limit(of: node)
    }

    func hasRenewed(_ node: String, after instant: MonotonicInstant) -> Bool {
        renewedAt[node].map { $0 > instant } == true
    }

    func isRenewing(_ node: String, at now: MonotonicInstant) -> Bool {
        renewedAt[node].map { $0.age(at: now) < limit(of: node) } == true
    }
}
