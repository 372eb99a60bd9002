internal import LinuxAccess
package import ReportFormats

/// Decodes saved text to plain UTF-8: PowerShell writes UTF-16, `script` keeps colours and carriage returns, web pages
/// add no-break spaces, and a power loss leaves zero bytes in a log.
package enum SavedText {
    /// The text that the tool printed; bytes that are no text stay as they are.
    package static func plain(_ document: ForeignDocument) -> ForeignDocument { decode(document).document }

    /// The same, with the number of bytes that were overwritten with zeros.
    static func decode(_ document: ForeignDocument) -> (document: ForeignDocument, lostBytes: Int) {
        guard document.tree.isEmpty else { return (document, 0) }
        var plain = document
        var lostBytes = 0
        if let text = TextFile.fromUTF16(document.bytes) { plain.bytes = text }
        if plain.bytes.count >= 16, plain.bytes[...].has("\0"), plain.bytes[...].has("\n"),
            !SMARTBlob.recognises(document)
        {
            (plain.bytes, lostBytes) = withoutZeros(plain.bytes)
        }
        guard plain.isText else { return (document, 0) }
        if plain.bytes[...].has("\u{1B}") { plain.bytes = withoutEscapes(plain.bytes) }
        if plain.bytes[...].has("\r") { plain.bytes = withoutReturns(plain.bytes) }
        let isHTML = plain.bytes[...].has("</pre>")
        for (old, new) in replacements + (isHTML ? htmlReplacements : []) {
            plain.bytes = replacing(old, with: new, in: plain.bytes)
        }
        return (plain, lostBytes)
    }

    private static let replacements: [(String, String)] =
        [
            ("\u{FEFF}", ""), ("\u{200B}", ""), ("\u{A0}", " "),
            // smartctl before 7.3 prints this before the JSON of some SAS drives.
            ("Pending defect count:{", "{"),
        ]
        // Forums put their tags on the first and last line of the output.
        + ["[code]", "[/code]", "[CODE]", "[/CODE]"].map { ($0, "\n```\n") }

    private static let htmlReplacements: [(String, String)] = [
        ("<pre>", "\n```\n"), ("</pre>", "\n```\n"), ("<code>", ""), ("</code>", ""), ("&lt;", "<"), ("&gt;", ">"),
        ("&quot;", "\""), ("&#39;", "'"), ("&#x27;", "'"), ("&nbsp;", " "), ("&amp;", "&"),
    ]

    static func replacing(_ old: String, with new: String, in bytes: [UInt8]) -> [UInt8] {
        var result: [UInt8] = []
        var rest = bytes[...]
        while let found = rest.position(of: old) {
            result += rest[..<found]
            result += new.utf8
            rest = rest[(found + old.utf8.count)...]
        }
        return rest.startIndex == 0 ? bytes : result + rest
    }

    // MARK: - Encoding

    /// Each run of zeros ends its line. One zero at the very end is a string terminator and not a loss.
    private static func withoutZeros(_ bytes: [UInt8]) -> (bytes: [UInt8], lost: Int) {
        var kept: [UInt8] = []
        var lost = 0
        var rest = bytes[...]
        while let start = rest.position(of: "\0") {
            let end = rest.skipping(from: start) { $0 == 0 }
            kept += rest[..<start]
            if kept.last != 0x0A { kept.append(0x0A) }
            if start < bytes.count - 1 { lost += end - start }
            rest = rest[end...]
        }
        kept += rest
        return (kept, lost)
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
}
