/// A TOML value without the library that parsed it.
enum ConfigurationValue: Equatable, Sendable {
    case text(String)
    case integer(Int)
    case real(Double)
    case boolean(Bool)
    case list([ConfigurationValue])
    case table([String: ConfigurationValue])
    /// A date, time or date-time: no key takes one.
    case moment

    /// Of one table. Each unknown key is compared with all known ones, for a suggestion.
    static let keyLimit: Int = 200

    /// The most keys that any table in it has.
    var largestTable: Int {
        switch self {
        case .table(let table): table.values.map(\.largestTable).reduce(table.count, max)
        case .list(let values): values.map(\.largestTable).reduce(0, max)
        default: 0
        }
    }

    /// What a person calls the type.
    var typeName: String {
        switch self {
        case .text: "a string"
        case .integer: "an integer"
        case .real: "a floating-point number"
        case .boolean: "a boolean"
        case .list: "an array"
        case .table: "a table"
        case .moment: "a date or time"
        }
    }
}
