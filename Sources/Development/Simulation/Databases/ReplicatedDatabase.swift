/// The copies of a database, and a client that writes once a second and remembers what it was told.
struct ReplicatedDatabase {
    /// Writes a second that a replica catches up with.
    private static let pace: Int = 8

    var copies: [DatabaseCopy]
    /// A commit waits for this standby.
    var synchronous: Int?
    /// Acknowledged, and not lost within what the database's mode allows.
    private(set) var promised: [DatabaseCopy.Write] = []
    private(set) var lastNumber: Int = 0
    /// Redis replaces a diverged replica's data by itself.
    private let resynchronises: Bool

    init(_ plan: HistoryPlan) {
        copies = Array(repeating: DatabaseCopy(), count: plan.nodes)
        resynchronises = plan.agent == .redis
    }

    var primaries: [Int] { copies.indices.filter { copies[$0].process == .primary } }
    var primary: Int? { copies.firstIndex { $0.process == .primary } }

    /// An asynchronous replica gets each write a second late.
    mutating func passSecond() {
        guard let primary else { return }
        replicate(from: primary, atMost: Self.pace)
        lastNumber += 1
        let write: DatabaseCopy.Write = copies[primary].write(lastNumber)
        if let synchronous {
            guard copies[synchronous].receives(from: copies[primary]) else { return }
            copies[synchronous].receive(from: copies[primary])
        }
        promised.append(write)
        for node in copies.indices where !copies[node].has(write) { copies[node].missedWrite() }
    }

    /// A clean shutdown sends the connected replicas the rest.
    mutating func demote(_ node: Int) {
        replicate(from: node, atMost: .max)
        (copies[node].process, synchronous) = (.replica, nil)
    }

    func missing(on node: Int) -> Int { promised.reversed().prefix { !copies[node].has($0) }.count }

    /// What that copy lacks is lost.
    mutating func promote(_ node: Int) {
        promised.removeLast(missing(on: node))
        (copies[node].process, copies[node].wasPrimary, synchronous) = (.primary, true, nil)
        copies[node].becameComplete()
    }

    private mutating func replicate(from primary: Int, atMost limit: Int) {
        let source: DatabaseCopy = copies[primary]
        for node in copies.indices where copies[node].process == .replica && !copies[node].isCutOff {
            if resynchronises { copies[node].rewind(to: source) }
            if copies[node].isPart(of: source) { copies[node].receive(from: source, atMost: limit) }
        }
    }
}
