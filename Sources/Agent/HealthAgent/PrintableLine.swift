internal import FoundationEssentials
internal import LinuxAccess

/// Makes every string in a line of JSON printable. Probes do that themselves, but a faulty one must not forge log lines.
enum PrintableLine {
    static func clean(_ line: [UInt8]) -> [UInt8] {
        let (quote, backslash): (UInt8, UInt8) = (UInt8(ascii: "\""), UInt8(ascii: "\\"))
        // JSON has control characters only as escapes.
        func isSuspect(_ bytes: ArraySlice<UInt8>) -> Bool { bytes.contains { $0 == backslash || $0 >= 0x7F } }
        guard isSuspect(line[...]) else { return line }
        var result: [UInt8] = []
        var rest: ArraySlice<UInt8> = line[...]
        while let start: Int = rest.firstIndex(of: quote) {
            var end: Int = start + 1
            while end < line.count, line[end] != quote { end += line[end] == backslash ? 2 : 1 }
            guard end < line.count else { break }
            result += rest[..<start]
            let token: ArraySlice<UInt8> = line[start...end]
            let text: String? = isSuspect(token) ? try? JSONDecoder().decode(String.self, from: Data(token)) : nil
            result +=
                text.flatMap { try? [UInt8](JSONEncoder().encode(Printable.clean($0, limit: 4096))) } ?? Array(token)
            rest = line[(end + 1)...]
        }
        return result + rest
    }
}
