/// The last transaction of one server in one replication domain.
struct GTID: Equatable, Sendable {
    let domain: UInt32
    let server: UInt32
    let number: UInt64

    var text: String { "\(domain)-\(server)-\(number)" }

    /// "0-1-100,0-2-105".
    static func list(_ text: some StringProtocol) -> [GTID] {
        text.split(separator: ",").compactMap { one in
            let parts: [String] = one.split(separator: "-").map { String($0) }
            guard parts.count == 3, let domain = UInt32(parts[0]), let server = UInt32(parts[1]),
                let number = UInt64(parts[2])
            else { return nil }
            return GTID(domain: domain, server: server, number: number)
        }
    }
}

/// The transactions that a server has written itself, and that its primary lacks.
struct DiscardedLog: Equatable, Sendable {
    struct Range: Equatable, Sendable {
        /// The last one that the primary has.
        let shared: GTID?
        let last: GTID

        /// Also one that was written after `last`.
        func contains(_ gtid: GTID) -> Bool {
            (gtid.domain, gtid.server) == (last.domain, last.server) && gtid.number > shared?.number ?? 0
        }
    }

    /// The file that lists the binary logs.
    let index: String
    /// One for each replication domain.
    let ranges: [Range]

    init(index: String, server: UInt32, own: [GTID], primary: [GTID]) {
        func last(in list: [GTID], domain: UInt32) -> GTID? {
            list.filter { $0.server == server && $0.domain == domain }.max { $0.number < $1.number }
        }
        self.index = index
        ranges = Set(own.map(\.domain)).sorted().compactMap { domain in
            let shared: GTID? = last(in: primary, domain: domain)
            return last(in: own, domain: domain).flatMap {
                $0.number > shared?.number ?? 0 ? Range(shared: shared, last: $0) : nil
            }
        }
    }

    var text: String {
        ranges.map { ($0.shared.map { "after \($0.text), " } ?? "") + "up to \($0.last.text)" }.joined(separator: "; ")
    }

    /// Whether none has expired.
    /// - Parameter start: the last GTIDs before the oldest binary log.
    func isWhole(after start: [GTID]) -> Bool { !ranges.contains { start.contains(where: $0.contains) } }
}
