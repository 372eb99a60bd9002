internal import HealthModel
internal import LinuxAccess

/// The board and product areas of one FRU device (Platform Management FRU Information Storage Definition 1.0).
///
/// It asks for one small piece at a time. libfreeipmi's reader cannot be paused, and would delay the event log.
struct FRUImage: Sendable {
    /// Every BMC accepts reads of this size.
    private static let piece: Int = 16
    /// The standard fields end within this many bytes of an area.
    private static let longestArea: Int = 384

    private var header: [UInt8] = []
    /// Board, then product.
    private var areas: [[UInt8]] = [[], []]

    /// nil when all that can be used has been read.
    var wanted: Range<Int>? {
        guard header.count >= 8 else { return header.count..<8 }
        return areas.indices.lazy.compactMap(missing).first
    }

    /// - Parameter bytes: from the start of `wanted`.
    mutating func received(_ bytes: [UInt8]) {
        if header.count < 8 {
            header += bytes
        } else if let area: Int = areas.indices.first(where: { missing($0) != nil }) {
            areas[area] += bytes
        }
    }

    /// Checksums are not required: vendors' tools often leave them wrong.
    func part(at location: String) -> Part {
        let (board, product): ([Int: String], [Int: String]) = (
            Self.fields(areas[0].dropFirst(6)), Self.fields(areas[1].dropFirst(3))
        )
        // The serial number of the server's board is not its service tag.
        let isServer: Bool = location == Part.server
        return Part(
            location: location, vendor: product[0], model: product[1], partNumber: product[2], serial: product[4]
        )
        .completed(by: Part(vendor: board[0], model: board[1], partNumber: board[3], serial: isServer ? nil : board[2]))
    }

    private func missing(_ area: Int) -> Range<Int>? {
        let (start, bytes): (Int, [UInt8]) = (Int(header[3 + area]) * 8, areas[area])
        guard header[0] == 1, start > 0, bytes.first ?? 1 == 1 else { return nil }
        let length: Int = bytes.count < 2 ? 8 : min(Int(bytes[1]) * 8, Self.longestArea)
        return bytes.count < length ? start + bytes.count..<start + min(length, bytes.count + Self.piece) : nil
    }

    /// By position, up to the end marker or a field that is cut off (section 13).
    private static func fields(_ bytes: ArraySlice<UInt8>) -> [Int: String] {
        var (rest, found): (ArraySlice<UInt8>, [Int: String]) = (bytes, [:])
        while let code: UInt8 = rest.popFirst(), code != 0xC1, rest.count >= code & 0x3F {
            found[found.count] = text(Array(rest.prefix(Int(code & 0x3F))), encoding: code >> 6)
            rest = rest.dropFirst(Int(code & 0x3F))
        }
        return found
    }

    private static func text(_ bytes: [UInt8], encoding: UInt8) -> String {
        switch encoding {
        case 0, 1:
            let digits: [Character] = Array(encoding == 0 ? "0123456789ABCDEF" : "0123456789 -.???")
            return String(bytes.flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 0xF)]] })
        case 2:
            let padded: [Int] = bytes.map(Int.init) + [0]
            return Printable.clean(
                stride(from: 0, through: bytes.count * 8 - 6, by: 6).map { (bit: Int) -> UInt8 in
                    let pair: Int = padded[bit / 8] | padded[bit / 8 + 1] << 8
                    return UInt8(pair >> (bit % 8) & 0x3F) + 0x20
                })
        default:
            return Printable.clean(String(bytes.prefix { $0 != 0 && $0 != 0xFF }.map { Character(Unicode.Scalar($0)) }))
        }
    }
}
