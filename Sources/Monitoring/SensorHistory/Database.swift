internal import CSQLite

package struct HistoryError: Error, CustomStringConvertible {
    package var description: String
    /// The file is damaged or is not a database, so trying again cannot help.
    package var isCorruption: Bool = false
}

/// One SQLite connection, with its prepared statements.
final class Database {
    enum Value {
        case integer(Int)
        case real(Double)
        case text(String)
    }

    struct Row {
        fileprivate let statement: OpaquePointer

        func integer(_ column: Int32) -> Int { Int(sqlite3_column_int64(statement, column)) }
        func real(_ column: Int32) -> Double { sqlite3_column_double(statement, column) }
        func text(_ column: Int32) -> String { sqlite3_column_text(statement, column).map(String.init(cString:)) ?? "" }
    }

    private var connection: OpaquePointer?
    private var statements: [String: OpaquePointer] = [:]

    init(path: String, writable: Bool) throws(HistoryError) {
        let flags: Int32 = writable ? SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE : SQLITE_OPEN_READONLY
        try check(sqlite3_open_v2(path, &connection, flags, nil))
        sqlite3_busy_timeout(connection, 3000)
        // Root reads a file that an unprivileged service writes.
        try execute("PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON")
    }

    deinit {
        for statement in statements.values { sqlite3_finalize(statement) }
        sqlite3_close(connection)
    }

    func execute(_ script: String) throws(HistoryError) {
        try check(sqlite3_exec(connection, script, nil, nil, nil))
    }

    func run(_ sql: String, _ values: [Value] = [], each: (Row) -> Void = { _ in }) throws(HistoryError) {
        if statements[sql] == nil { try check(sqlite3_prepare_v2(connection, sql, -1, &statements[sql], nil)) }
        guard let statement: OpaquePointer = statements[sql] else { return }
        defer { sqlite3_reset(statement) }
        // SQLITE_TRANSIENT, a macro that Swift does not import.
        let copy: sqlite3_destructor_type = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
        for (index, value) in zip(Int32(1)..., values) {
            switch value {
            case .integer(let number): try check(sqlite3_bind_int64(statement, index, Int64(number)))
            case .real(let number): try check(sqlite3_bind_double(statement, index, number))
            case .text(let text): try check(sqlite3_bind_text(statement, index, text, -1, copy))
            }
        }
        while true {
            let code: Int32 = sqlite3_step(statement)
            guard code == SQLITE_ROW else { return try check(code) }
            each(Row(statement: statement))
        }
    }

    /// The first column of a query with at most one row.
    func integer(_ sql: String, _ values: [Value] = []) throws(HistoryError) -> Int? {
        var result: Int?
        try run(sql, values) { result = $0.integer(0) }
        return result
    }

    func transaction(_ body: () throws(HistoryError) -> Void) throws(HistoryError) {
        try execute("BEGIN IMMEDIATE")
        do {
            try body()
            try execute("COMMIT")
        } catch {
            try? execute("ROLLBACK")
            throw error
        }
    }

    private func check(_ code: Int32) throws(HistoryError) {
        guard code != SQLITE_OK, code != SQLITE_DONE else { return }
        throw HistoryError(
            description: String(cString: sqlite3_errmsg(connection)),
            isCorruption: code == SQLITE_CORRUPT || code == SQLITE_NOTADB)
    }
}
