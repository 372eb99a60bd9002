/// One change that setup made to the CIB. Setup never changes a password, so no record holds one.
struct UndoRecord: Equatable {
    /// The element's id.
    let id: String
    /// The value of an nvpair or the type of a primitive before setup; nil if setup added the element.
    var old: String?
    /// The same after setup; empty for other elements.
    var new: String

    /// `id/new` or `id/new/old`, percent-encoded so that pcs and crmsh pass it through unchanged.
    var text: String { ([id, new] + (old.map { [$0] } ?? [])).map(Self.encode).joined(separator: "/") }

    private static func encode(_ text: String) -> String {
        text.utf8.map { byte in
            let character = Character(Unicode.Scalar(byte))
            let isPlain = character.isASCII && (character.isLetter || character.isNumber || "-_.".contains(character))
            return isPlain ? String(character) : (byte < 16 ? "%0" : "%") + String(byte, radix: 16)
        }.joined()
    }

    static func parse(_ text: Substring) -> UndoRecord? {
        let fields = text.split(separator: "/", omittingEmptySubsequences: false).map { field in
            let parts = field.split(separator: "%", omittingEmptySubsequences: false)
            let rest = parts.dropFirst().flatMap { [UInt8($0.prefix(2), radix: 16) ?? 0x3F] + $0.dropFirst(2).utf8 }
            return String(decoding: Array(parts[0].utf8) + rest, as: UTF8.self)
        }
        return fields.count < 2 ? nil : UndoRecord(id: fields[0], old: fields.dropFirst(2).first, new: fields[1])
    }
}
