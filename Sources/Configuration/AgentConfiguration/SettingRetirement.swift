internal import Migrations

extension RetiredSetting {
    /// Replaces or removes the setting, in a section or in each table of an array of tables.
    /// - Returns: whether the document has it.
    func apply(to document: inout [String: ConfigurationValue]) -> Bool {
        var isFound: Bool = false
        func rewritten(_ section: ConfigurationValue) -> ConfigurationValue {
            if case .list(let tables) = section { return .list(tables.map(rewritten)) }
            guard case .table(var table) = section, let found: ConfigurationValue = table[key],
                value.map({ found == .text($0) }) ?? true
            else { return section }
            (table[key], isFound) = (replacement.map(ConfigurationValue.text), true)
            return .table(table)
        }
        document[section] = document[section].map(rewritten)
        return isFound
    }
}
