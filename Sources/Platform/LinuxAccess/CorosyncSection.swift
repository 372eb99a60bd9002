/// A section of corosync.conf(5), or the whole file.
package struct CorosyncSection: Sendable {
    package static let standardPath: String = "/etc/corosync/corosync.conf"
    private static let depthLimit: Int = 8

    /// In file order.
    package private(set) var entries: [(key: String, value: String)] = []
    private var name: String = ""
    private var children: [CorosyncSection] = []

    private init(name: String) {
        self.name = name
    }

    /// Skips lines that it does not understand, and closes sections that the text leaves open.
    package init(_ text: String) {
        var parents: [CorosyncSection] = []
        for line in text.split(whereSeparator: \.isNewline).map(Self.trimmed) where !line.hasPrefix("#") {
            if line.hasSuffix("{") {
                guard parents.count < Self.depthLimit else { break }
                parents.append(self)
                self = CorosyncSection(name: Self.trimmed(line.dropLast()))
            } else if line == "}" {
                close(&parents)
            } else if let colon = line.firstIndex(of: ":") {
                entries.append((Self.trimmed(line[..<colon]), Self.trimmed(line[colon...].dropFirst())))
            }
        }
        while !parents.isEmpty { close(&parents) }
    }

    /// The last value of a key wins.
    package subscript(key: String) -> String? { entries.last { $0.key == key }?.value }

    /// Every section at this path of names.
    package func sections(_ path: String...) -> [CorosyncSection] {
        path.reduce([self]) { found, name in found.flatMap(\.children).filter { $0.name == name } }
    }

    /// The `ringN_addr` entries of a node section.
    package var ringAddresses: [(ring: Int, address: String)] {
        entries.compactMap { key, value in
            guard key.hasPrefix("ring"), key.hasSuffix("_addr") else { return nil }
            return Int(key.dropFirst(4).dropLast(5)).map { ($0, value) }
        }
    }

    private mutating func close(_ parents: inout [CorosyncSection]) {
        guard var parent = parents.popLast() else { return }
        parent.children.append(self)
        self = parent
    }

    private static func trimmed(_ text: Substring) -> String {
        let start = text.drop(while: \.isWhitespace)
        return start.lastIndex { !$0.isWhitespace }.map { String(start[...$0]) } ?? ""
    }
}
