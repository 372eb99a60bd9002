/// Weighted drive-days by score and outcome, split into folds so that all days of a drive are in one fold.
struct ScoreOutcomes: Sendable {
    static let foldCount: Int = 5

    struct Cell: Sendable {
        let fold: Int
        let score: Double
        var days: Double = 0
        /// The part of `days` that a failure followed within 30 days.
        var failed: Double = 0
    }

    private var table: [Int: Cell] = [:]

    /// In a fixed order, so that sums are reproducible.
    var cells: [Cell] { table.sorted { $0.key < $1.key }.map(\.value) }

    mutating func add(drive: String, level: Int, failed: Bool, weight: Double) {
        // FNV-1a: Swift's own hash differs between processes.
        let hash: UInt32 = drive.utf8.reduce(0x811C_9DC5) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
        let fold: Int = Int(hash) % Self.foldCount
        add(
            Cell(fold: fold, score: Double(level) * OperatingPoint.step, days: weight, failed: failed ? weight : 0),
            at: level * Self.foldCount + fold)
    }

    mutating func add(_ other: ScoreOutcomes) {
        for (key, cell) in other.table { add(cell, at: key) }
    }

    private mutating func add(_ cell: Cell, at key: Int) {
        var sum: Cell = cell
        sum.days += table[key]?.days ?? 0
        sum.failed += table[key]?.failed ?? 0
        table[key] = sum
    }
}
