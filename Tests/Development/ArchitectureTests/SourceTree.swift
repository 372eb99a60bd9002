import FoundationEssentials

/// The sources of this package as text: what imports what, and how long it is.
struct SourceTree {
    struct File {
        /// Relative to the package: "Sources/Actuation/Cluster/CIB/XMLTree.swift".
        var path: String
        var target: String
        var lines: [Substring]
        /// The modules that the file imports.
        var imports: Set<String>

        static func imports(in lines: [Substring]) -> Set<String> {
            var found: Set<String> = []
            for line in lines {
                let words = line.split(separator: " ")
                guard let at = words.firstIndex(of: "import"), at <= 2, at + 1 < words.count,
                    words[..<at].allSatisfy({
                        $0.hasPrefix("@") || ["public", "package", "internal", "private", "fileprivate"].contains($0)
                    })
                else { continue }
                // "import struct Foundation.Data" names the module in the last word.
                let module = words[(at + 1)...].last.map { $0.prefix { $0 != "." && $0 != ";" } } ?? ""
                found.insert(String(module))
            }
            return found
        }
    }

    var files: [File]

    static let root: String = {
        var parts = #filePath.split(separator: "/", omittingEmptySubsequences: false)
        parts.removeLast(4)
        return parts.joined(separator: "/")
    }()

    private static let sources = Result { try load("Sources") }

    /// Reads every Swift file below a folder of the package.
    static func read(_ folder: String) throws -> SourceTree { try folder == "Sources" ? sources.get() : load(folder) }

    private static func load(_ folder: String) throws -> SourceTree {
        var files: [File] = []
        let manager = FileManager.default
        for path in try manager.subpathsOfDirectory(atPath: "\(root)/\(folder)").sorted() {
            guard path.hasSuffix(".swift") else { continue }
            let data = try Data(contentsOf: URL(filePath: "\(root)/\(folder)/\(path)"))
            let lines = String(decoding: data, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
            files.append(
                File(
                    path: "\(folder)/\(path)", target: String(path.split(separator: "/")[1]),
                    lines: lines, imports: File.imports(in: lines)))
        }
        return SourceTree(files: files)
    }

    /// Any other file of the package.
    static func text(_ path: String) throws -> String {
        String(decoding: try Data(contentsOf: URL(filePath: "\(root)/\(path)")), as: UTF8.self)
    }

    func modules(reachedFrom target: String) -> Set<String> {
        var reached: Set<String> = []
        var pending = [target]
        while let module = pending.popLast() {
            if reached.insert(module).inserted { pending += imports(of: module) }
        }
        return reached
    }

    func imports(of target: String) -> Set<String> {
        files.filter { $0.target == target }.reduce(into: []) { $0.formUnion($1.imports) }
    }
}
