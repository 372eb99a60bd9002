// Only functions that do no I/O and read no clock.
internal import var Glibc.FNM_NOESCAPE
internal import var Glibc.LC_CTYPE_MASK
internal import func Glibc.fnmatch
internal import typealias Glibc.locale_t
internal import func Glibc.newlocale
internal import func Glibc.uselocale

/// A case-insensitive glob: `*`, `?`, `[4-6]` and `[!4-6]`. It also matches its own text, so any name can be pasted.
package struct NamePattern: Hashable, Sendable {
    /// Makes `?` match a character instead of a byte. A locale is never changed after it is made.
    nonisolated(unsafe) private static let utf8: locale_t? = newlocale(LC_CTYPE_MASK, "C.UTF-8", nil)

    package let text: String

    package init(_ text: String) {
        self.text = text
    }

    package var matchesEverything: Bool { text.allSatisfy { $0 == "*" } }

    package func matches(_ name: String) -> Bool {
        let previous: locale_t? = uselocale(Self.utf8)
        defer { uselocale(previous) }
        return name == text || fnmatch(text.lowercased(), name.lowercased(), FNM_NOESCAPE) == 0
    }
}

extension NamePattern: Codable {
    package init(from decoder: any Decoder) throws {
        self.init(try decoder.singleValueContainer().decode(String.self))
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(text)
    }
}
