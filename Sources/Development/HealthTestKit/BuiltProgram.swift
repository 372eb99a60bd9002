internal import Glibc

/// The programs that were built together with the tests.
package enum BuiltProgram {
    /// - Throws: where the tests run outside of their bundle, or it is not built.
    package static func path(_ name: String) throws -> String {
        let bundle = CommandLine.arguments.first { $0.hasSuffix(".xctest") } ?? ""
        let path = "\(bundle[..<(bundle.lastIndex(of: "/") ?? bundle.startIndex)])/\(name)"
        guard access(path, X_OK) == 0 else { throw ChildProgram.Failure(description: "\(path) is not built") }
        return path
    }
}
