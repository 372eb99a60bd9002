/// What editors, terminals and shells put around a tool's words, taken away before a reader looks.
///
/// `smartctl -a C: > report.txt` of PowerShell writes UTF-16, `script` keeps colours and carriage returns, and who copies
/// out of a terminal takes the prompts along.
package enum SavedText {
    /// The text that the tool printed; bytes that are no text stay as they are.
    package static func plain(_ document: ForeignDocument) -> ForeignDocument {
        guard document.tree.isEmpty else { return document }
        var plain = document
        if let text = utf16(document.bytes) { plain.bytes = text }
        guard plain.isText else { return document }
        if plain.bytes.starts(with: [0xEF, 0xBB, 0xBF]) { plain.bytes.removeFirst(3) }
        // smartctl before 7.3 prints this before the JSON of some SAS drives.
        let stray = "  Pending defect count:".utf8
        if plain.bytes.starts(with: Array(stray) + [UInt8(ascii: "{")]) { plain.bytes.removeFirst(stray.count) }
        if plain.bytes.contains(escape) { plain.bytes = withoutEscapes(plain.bytes) }
        if plain.bytes.contains(0x0D) { plain.bytes = withoutReturns(plain.bytes) }
        plain.bytes = withoutPrompts(plain.bytes)
        if plain.bytes.contains(sequence: hardBlank) { plain.bytes = withoutHardBlanks(plain.bytes) }
        return plain
    }

    /// Without the blanks that every line begins with, as mail and Markdown quote; nil if there are none.
    static func unindented(_ document: ForeignDocument) -> ForeignDocument? {
        guard document.bytes.first(where: { $0 != 0x0A }) == 0x20 else { return nil }
        let lines = document.bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
        let depths = lines.compactMap { line in line.firstIndex { $0 != 0x20 }.map { $0 - line.startIndex } }
        guard let depth = depths.min(), depth > 0 else { return nil }
        return ForeignDocument(
            name: document.name, bytes: Array(lines.map { $0.dropFirst(depth) }.joined(separator: [0x0A])))
    }

    // MARK: - Encoding

    /// As UTF-8, if the text says by its mark that it is UTF-16 (RFC 2781, section 3.2).
    private static func utf16(_ bytes: [UInt8]) -> [UInt8]? {
        let isLittle = bytes.starts(with: [0xFF, 0xFE])
        guard isLittle || bytes.starts(with: [0xFE, 0xFF]) else { return nil }
        let units = (1..<max(1, bytes.count / 2)).lazy.map { index -> UInt16 in
            let (first, second) = (UInt16(bytes[2 * index]), UInt16(bytes[2 * index + 1]))
            return isLittle ? second << 8 | first : first << 8 | second
        }
        return Array(String(decoding: units, as: UTF16.self).utf8)
    }

    /// U+00A0, by which web pages and mail keep columns apart.
    private static let hardBlank: [UInt8] = [0xC2, 0xA0]

    private static func withoutHardBlanks(_ bytes: [UInt8]) -> [UInt8] {
        var kept: [UInt8] = []
        kept.reserveCapacity(bytes.count)
        for byte in bytes {
            if byte == 0xA0, kept.last == 0xC2 { kept[kept.count - 1] = 0x20 } else { kept.append(byte) }
        }
        return kept
    }

    // MARK: - Terminals

    private static let escape: UInt8 = 0x1B

    /// Without control sequences (ECMA-48, section 5.4) and the titles of windows (`ESC ] ... BEL`).
    private static func withoutEscapes(_ bytes: [UInt8]) -> [UInt8] {
        var kept: [UInt8] = []
        kept.reserveCapacity(bytes.count)
        var index = 0
        while index < bytes.count {
            guard bytes[index] == escape else {
                kept.append(bytes[index])
                index += 1
                continue
            }
            index = end(ofEscapeAt: index, in: bytes)
        }
        return kept
    }

    /// Behind the sequence; one that is none takes the escape alone with it, and none goes beyond its line.
    private static func end(ofEscapeAt start: Int, in bytes: [UInt8]) -> Int {
        var index = start + 1
        guard index < bytes.count else { return index }
        switch bytes[index] {
        case UInt8(ascii: "["):
            index += 1
            while index < bytes.count, (0x20...0x3F).contains(bytes[index]) { index += 1 }
        case UInt8(ascii: "]"):
            while index < bytes.count, bytes[index] != 0x07, bytes[index] != 0x0A {
                if bytes[index] == escape { return min(index + 2, bytes.count) }
                index += 1
            }
        default:
            while index < bytes.count, (0x20...0x2F).contains(bytes[index]) { index += 1 }
        }
        guard index < bytes.count, bytes[index] == 0x07 || (0x30...0x7E).contains(bytes[index]) else { return index }
        return index + 1
    }

    /// Without the carriage returns at either end of a line; those between words stay. Where there are no other ends of
    /// lines they are these.
    private static func withoutReturns(_ bytes: [UInt8]) -> [UInt8] {
        guard bytes.contains(0x0A) else { return bytes.map { $0 == 0x0D ? 0x0A : $0 } }
        var kept: [UInt8] = []
        kept.reserveCapacity(bytes.count)
        for byte in bytes {
            if byte == 0x0A { while kept.last == 0x0D { kept.removeLast() } }
            if byte == 0x0D, kept.last ?? 0x0A == 0x0A { continue }
            kept.append(byte)
        }
        return kept
    }

    // MARK: - Shells

    /// With the lines emptied that a shell printed; the others stay where they are, because messages name lines.
    private static func withoutPrompts(_ bytes: [UInt8]) -> [UInt8] {
        var kept: [UInt8] = []
        var copied = 0
        var start = 0
        while start < bytes.count {
            let end = bytes[start...].firstIndex(of: 0x0A) ?? bytes.count
            if ShellPrompt.begins(bytes[start..<min(end, start + 512)], isLast: end == bytes.count) {
                kept += bytes[copied..<start]
                copied = end
            }
            start = end + 1
        }
        return copied == 0 ? bytes : kept + bytes[copied...]
    }
}

/// Lines of a shell among those of a tool: "root@node1:~# smartctl -a /dev/sda", "[root@node1 ~]# ", "$ dmesg".
private enum ShellPrompt {
    /// - Parameter isLast: the line has no end, as that of a prompt that waits for the next command.
    static func begins(_ line: ArraySlice<UInt8>, isLast: Bool) -> Bool {
        guard let first = line.first else { return false }
        if isSign(first) {
            let words = line.dropFirst().drop { $0 == 0x20 }
            // "# 1  Short offline" is a row of smartctl's.
            guard let word = words.first else { return isLast }
            return line.dropFirst().first == 0x20 && ((0x61...0x7A).contains(word) || word == UInt8(ascii: "/"))
        }
        return line.starts(with: "[sudo] ".utf8) || namesUser(line.drop { $0 == UInt8(ascii: "[") })
    }

    /// "root@node1:~# ": a user, a host, a folder and the sign, with a blank or the end behind it.
    private static func namesUser(_ line: ArraySlice<UInt8>) -> Bool {
        let user = line.prefix(while: isName)
        guard !user.isEmpty, line.dropFirst(user.count).first == UInt8(ascii: "@") else { return false }
        let host = line.dropFirst(user.count + 1).prefix(while: isName)
        let folder = line.dropFirst(user.count + 1 + host.count)
        guard !host.isEmpty, folder.first == UInt8(ascii: ":") || folder.first == 0x20 else { return false }
        return folder.indices.contains { isSign(folder[$0]) && folder[($0 + 1)...].first ?? 0x20 == 0x20 }
    }

    private static func isSign(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "#") || byte == UInt8(ascii: "$") }

    private static func isName(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "_"): true
        default: false
        }
    }
}
