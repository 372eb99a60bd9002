/// One node's data and database process, as they really are.
struct DatabaseCopy {
    /// Numbers are never reused, so two copies that have the same one agree in everything before it.
    struct Write {
        let number: Int
        let position: Int
    }

    enum Process { case stopped, replica, primary }

    private(set) var numbers: [Int] = []
    var process: Process = .stopped
    var isCutOff: Bool = false
    /// It has been the primary since it last received anything.
    var wasPrimary: Bool = false
    /// For how many seconds the database has served since this copy was last complete.
    private(set) var secondsBehind: Int = 0
    /// It was stopped for some of them.
    private(set) var wasAway: Bool = false

    func has(_ write: Write) -> Bool { write.position < numbers.count && numbers[write.position] == write.number }

    /// The other has everything that this one has.
    func isPart(of other: DatabaseCopy) -> Bool {
        numbers.last.map { other.has(Write(number: $0, position: numbers.count - 1)) } ?? true
    }

    func equals(_ other: DatabaseCopy) -> Bool { numbers.last == other.numbers.last }

    func receives(from primary: DatabaseCopy) -> Bool { process == .replica && !isCutOff && isPart(of: primary) }

    mutating func write(_ number: Int) -> Write {
        numbers.append(number)
        return Write(number: number, position: numbers.count - 1)
    }

    mutating func receive(from primary: DatabaseCopy, atMost limit: Int = .max) {
        numbers += primary.numbers.dropFirst(numbers.count).prefix(limit)
        wasPrimary = false
        if equals(primary) { becameComplete() }
    }

    mutating func becameComplete() { (secondsBehind, wasAway) = (0, false) }

    mutating func missedWrite() { (secondsBehind, wasAway) = (secondsBehind + 1, wasAway || process == .stopped) }

    /// Discards what the primary lacks.
    mutating func rewind(to primary: DatabaseCopy) {
        while !isPart(of: primary) { numbers.removeLast() }
    }
}
