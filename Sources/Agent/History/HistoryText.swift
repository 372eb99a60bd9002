internal import FoundationEssentials
internal import HealthModel
internal import Migrations

/// The words of a history's lines: JSON without a blank, and numbers to the base of 36.
enum HistoryText {
    /// JSON in which even the blanks of strings are escaped, so that a blank ends it.
    static func json(_ value: some Encodable) -> String? {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return (try? encoder.encode(value)).map(word)
    }

    static func chapter(_ chapter: HistoryChapter) -> String? {
        (try? StoredFormat.historyChapter.encode(chapter)).map(word)
    }

    private static func word(_ data: some Collection<UInt8>) -> String {
        let blank = UInt8(ascii: " ")
        guard data.contains(blank) else { return String(decoding: data, as: UTF8.self) }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(data.count + 64)
        for byte in data {
            if byte == blank { bytes += "\\u0020".utf8 } else { bytes.append(byte) }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    static func value<Value: Decodable>(_ type: Value.Type, _ text: Substring) -> Value? {
        try? JSONDecoder().decode(type, from: Data(text.utf8))
    }

    static func number(_ number: Int64) -> String { String(number, radix: 36) }

    static func number(_ text: Substring) -> Int64? { Int64(text, radix: 36) }

    /// The shortest text that gives the same number again.
    static func real(_ number: Double) -> String {
        let text = "\(number)"
        return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
    }

    /// JSON holds no other numbers either.
    static func real(_ text: Substring) -> Double? { Double(text).flatMap { $0.isFinite ? $0 : nil } }

    /// From its age in nanoseconds.
    static func instant(_ text: Substring, before now: MonotonicInstant) -> MonotonicInstant? {
        guard let age = number(text) else { return nil }
        let instant = MonotonicInstant(nanoseconds: now.nanoseconds &- age)
        return instant.isPlausible ? instant : nil
    }
}
