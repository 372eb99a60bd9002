extension [String] {
    /// For a sentence: the first few, and how many more.
    package var listed: String { prefix(5).joined(separator: ", ") + (count > 5 ? " and \(count - 5) more" : "") }
}

extension Array where Element: Equatable {
    package var removingDuplicates: [Element] { reduce(into: []) { if !$0.contains($1) { $0.append($1) } } }
}
