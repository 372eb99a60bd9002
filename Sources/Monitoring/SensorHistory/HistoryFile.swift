internal import FoundationEssentials

/// Consecutive readings of one series.
struct Summary {
    var series: Series
    private(set) var min: Double = .infinity
    private(set) var max: Double = -.infinity
    private(set) var sum: Double = 0
    private(set) var count: Int = 0

    mutating func add(_ value: Double) {
        min = Swift.min(min, value)
        max = Swift.max(max, value)
        sum += value
        count += 1
    }
}

/// The tables of the sensor history.
///
/// Each resolution is a ring whose new steps overwrite the oldest. That bounds the file without deleting by date, which a
/// wrong clock would turn into deleting everything. Rows are ordered by slot first, so that a write touches few pages.
struct HistoryFile {
    /// Readings that fall into one step of each of these rings.
    struct Batch {
        let summaries: [Summary]
        let rings: [Resolution]
        let time: Int
    }

    static let seriesLimit: Int = 4096
    private static let version: Int = 1

    private let database: Database

    init(path: String, writable: Bool) throws(HistoryError) {
        database = try Database(path: path, writable: writable)
        switch try database.integer("PRAGMA user_version") {
        case HistoryFile.version: break
        case 0 where writable:
            try database.execute(
                """
                BEGIN;
                CREATE TABLE series (id INTEGER PRIMARY KEY, key TEXT UNIQUE, description TEXT, seen INTEGER);
                CREATE INDEX series_seen ON series (seen);
                CREATE TABLE sample (
                    step INTEGER, slot INTEGER, series INTEGER, time INTEGER, min REAL, max REAL, sum REAL, count INTEGER,
                    PRIMARY KEY (step, slot, series)) WITHOUT ROWID;
                PRAGMA user_version = \(HistoryFile.version);
                COMMIT
                """)
        case 0: throw HistoryError(description: "the file holds no sensor history")
        default: throw HistoryError(description: "a newer version of Forewarn wrote the file")
        }
    }

    // MARK: - Writing

    /// - Returns: the number of series that did not fit within `seriesLimit`.
    func add(_ batches: [Batch]) throws(HistoryError) -> Int {
        var skipped: Set<String> = []
        try database.transaction { () throws(HistoryError) in
            for batch in batches {
                // Known series first, so that none of them looks abandoned after a long shutdown.
                var new: [Summary] = []
                for summary in batch.summaries where try !append(summary, to: batch.rings, at: batch.time) {
                    new.append(summary)
                }
                for summary in new {
                    try register(summary.series, at: batch.time)
                    if try !append(summary, to: batch.rings, at: batch.time) { skipped.insert(summary.series.key) }
                }
            }
        }
        return skipped.count
    }

    /// - Returns: false if the series is not registered.
    private func append(_ summary: Summary, to rings: [Resolution], at time: Int) throws(HistoryError) -> Bool {
        guard let id: Int = try database.integer("SELECT id FROM series WHERE key = ?", [.text(summary.series.key)])
        else { return false }
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        // Rewriting every description each time would cost more than the samples do.
        try database.run(
            "UPDATE series SET description = ?1, seen = ?2 WHERE id = ?3 AND (description IS NOT ?1 OR abs(?2 - seen) >= 3600)",
            [
                .text(String(decoding: (try? encoder.encode(summary.series)) ?? Data(), as: UTF8.self)), .integer(time),
                .integer(id),
            ])
        for ring in rings {
            try database.run(
                """
                INSERT INTO sample VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8) ON CONFLICT DO UPDATE SET time = ?4,
                    min = iif(time = ?4, min(min, ?5), ?5), max = iif(time = ?4, max(max, ?6), ?6),
                    sum = iif(time = ?4, sum, 0) + ?7, count = iif(time = ?4, count, 0) + ?8
                """,
                [
                    .integer(ring.step), .integer(time / ring.step % ring.slots), .integer(id),
                    .integer(time - time % ring.step), .real(summary.min), .real(summary.max), .real(summary.sum),
                    .integer(summary.count),
                ])
        }
        return true
    }

    /// At the limit, a new series replaces the one that has been absent longest, if that is more than a day.
    private func register(_ series: Series, at time: Int) throws(HistoryError) {
        if try database.integer("SELECT count(*) FROM series") ?? 0 >= HistoryFile.seriesLimit {
            guard
                let old: Int = try database.integer(
                    "SELECT id FROM series WHERE seen < ? ORDER BY seen LIMIT 1", [.integer(time - 86_400)])
            else { return }
            try database.run("DELETE FROM series WHERE id = ?", [.integer(old)])
            for ring in Resolution.all {
                try database.run(
                    """
                    WITH slots (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM slots WHERE n < ?)
                    DELETE FROM sample WHERE step = ? AND slot IN slots AND series = ?
                    """, [.integer(ring.slots), .integer(ring.step), .integer(old)])
            }
        }
        try database.run("INSERT INTO series (key) VALUES (?)", [.text(series.key)])
    }

    // MARK: - Reading

    /// - Parameter hint: skips most series whose description does not contain it, in any case, without decoding them.
    func allSeries(hint: String? = nil) throws(HistoryError) -> [Series] {
        // SQLite folds only ASCII, and JSON escapes some characters.
        let plain: Substring = (hint ?? "").prefix {
            $0.isASCII && ($0.isLetter || $0.isNumber || " -_#.".contains($0))
        }
        return try series(
            "SELECT description FROM series WHERE description LIKE ? ORDER BY +key", [.text("%\(plain.prefix(64))%")])
    }

    func series(key: String) throws(HistoryError) -> Series? {
        try series("SELECT description FROM series WHERE key = ?", [.text(key)]).first
    }

    private func series(_ sql: String, _ values: [Database.Value]) throws(HistoryError) -> [Series] {
        var descriptions: [String] = []
        try database.run(sql, values) { descriptions.append($0.text(0)) }
        do {
            return try descriptions.map { try JSONDecoder().decode(Series.self, from: Data($0.utf8)) }
        } catch {
            throw HistoryError(description: "the description of a series is damaged")
        }
    }

    /// One step of all series lies on the same few pages, so reading many at once is much cheaper than one by one.
    func histories(of all: [Series], _ period: Period, until now: Int) throws(HistoryError) -> [HistoryDocument] {
        let ring: Resolution = period.resolution
        let from: Int = now - period.seconds
        var places: [Int: Int] = [:]
        for (index, series) in all.enumerated() {
            let id: Int? = try database.integer("SELECT id FROM series WHERE key = ?", [.text(series.key)])
            if let id { places[id] = index }
        }
        var points: [[HistoryDocument.Point]] = Array(repeating: [], count: all.count)
        try database.run(
            """
            WITH steps (n) AS (SELECT ?1 / ?3 UNION ALL SELECT n + 1 FROM steps WHERE n < ?2 / ?3)
            SELECT time, min, sum / count, max, series FROM steps CROSS JOIN sample
            WHERE step = ?3 AND slot = n % ?4 AND time = n * ?3
            AND series IN (\(places.keys.sorted().map(String.init).joined(separator: ",")))
            """, [.integer(from), .integer(now), .integer(ring.step), .integer(ring.slots)]
        ) { row in
            let (low, high): (Double, Double) = (row.real(1), row.real(3))
            guard low.isFinite, high.isFinite, low <= high, let index: Int = places[row.integer(4)] else { return }
            // Rounding in the sum can put the mean of equal readings just outside them.
            let mean: Double = min(max(row.real(2), low), high)
            points[index].append(HistoryDocument.Point(time: row.integer(0), min: low, mean: mean, max: high))
        }
        return zip(all, points).map { series, points in
            HistoryDocument(
                series: series, from: from, to: now, stepSeconds: ring.step,
                points: points.sorted { $0.time < $1.time })
        }
    }
}
