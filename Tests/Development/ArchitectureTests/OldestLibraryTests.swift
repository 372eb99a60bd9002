import Testing

/// The linker does not see the libraries that load on demand, and libcurl's options are only numbers. So each name must be
/// in a list, which `make test-el9` checks against the oldest supported versions.
@Suite struct OldestLibraryTests {
    private static let list: String = "lab/checks/el9-names.txt"
    /// Options are numbered in the order of their introduction. This is the last one of libcurl 7.76.1.
    private static let lastOption: Int = 308

    private func words(in text: Substring) -> [String] {
        text.split { !($0.isLetter || $0.isNumber || $0 == "_") }.map(String.init)
    }

    @Test func everyNameIsInTheOldestVersion() throws {
        var used: Set<String> = []
        var lines: [Substring] = try SourceTree.read("Sources").files.filter { $0.imports.contains("CCurl") }.flatMap(
            \.lines)
        for (module, prefix) in ["CCurl": "curl_", "CArchive": "archive_"] {
            let shim: [Substring] = try SourceTree.text("Sources/Platform/\(module)/shim.c").split(separator: "\n")
            used.formUnion(shim.flatMap { $0.matches(of: /X\((\w+)\)/).map { prefix + $0.1 } })
            lines += shim
        }
        for line in lines where !line.drop(while: \.isWhitespace).hasPrefix("//") {
            used.formUnion(
                words(in: line).filter { word in ["CURL", "ARCHIVE_", "AE_"].contains(where: word.hasPrefix) })
            guard line.contains("rawValue"), let number = line.firstMatch(of: /CURLoption\(rawValue: (\d+)/) else {
                continue
            }
            #expect(Int(number.1).map { $0 % 10000 <= Self.lastOption } == true, "\(line)")
        }
        let checked: Set<String> = Set(try words(in: SourceTree.text(Self.list)[...]))
        #expect(used.count > 50)
        #expect(used.subtracting(checked) == [], "Add these to \(Self.list), and run make test-el9.")
    }
}
