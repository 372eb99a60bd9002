/// The UUID of a machine as its firmware tells the operating system, and whether a BMC means the same machine by its GUID.
package struct SystemUUID: Hashable, Sendable {
    /// In the order of the text.
    private let bytes: [UInt8]

    /// In which order a BMC sends the UUID of its machine. The specification has one; vendors have four.
    package enum Order: String, CaseIterable, Sendable {
        /// All 16 bytes backwards (IPMI 2.0, 20.8: least significant byte first).
        case backwards = "least significant byte first, as IPMI has it"
        /// As text.
        case written = "as it is written"
        /// The first three fields backwards each (SMBIOS 2.6, 7.2.1).
        case firmware = "as SMBIOS has it"
        /// And then all of that backwards.
        case firmwareBackwards = "as SMBIOS has it, backwards"
    }

    /// - Parameter text: as the kernel writes it, which knows the version of SMBIOS; nil for anything else, and for a number
    ///   that many machines have.
    package init?(_ text: String) {
        let digits = text.filter { $0 != "-" }.compactMap { $0.isASCII ? $0.hexDigitValue : nil }
        guard text.utf8.count == 36, digits.count == 32 else { return nil }
        bytes = (0..<16).map { UInt8(digits[2 * $0] << 4 | digits[2 * $0 + 1]) }
        guard !Self.isShared(bytes) else { return nil }
    }

    /// Where the kernel tells it to root (sysfs).
    package static let standardPath = "/sys/class/dmi/id/product_uuid"

    /// This machine's; nil where it cannot be read.
    package static func read(_ path: String = standardPath) -> SystemUUID? {
        KernelFile.line(path).flatMap { SystemUUID($0) }
    }

    /// AMI's template, on boards of several makers, as it is written and as SMBIOS has it.
    private static let templates: [[UInt8]] = [
        [3, 0, 2, 0, 4, 0, 5, 0, 0, 6, 0, 7, 0, 8, 0, 9], [0, 2, 0, 3, 0, 4, 0, 5, 0, 6, 0, 7, 0, 8, 0, 9],
    ]

    package static func isUnset(_ guid: [UInt8]) -> Bool {
        guid.allSatisfy { $0 == 0 } || guid.allSatisfy { $0 == 0xFF }
    }

    /// Whether boards have this number, in any byte order, that nobody gave one.
    package static func isShared(_ guid: [UInt8]) -> Bool {
        isUnset(guid) || templates.contains(guid) || templates.contains(guid.reversed())
    }

    /// The UUID that this server's BMC must have; nil if there is nothing to compare it with.
    /// - Parameter confirmed: the server on which an operator has confirmed a BMC that has another number.
    package static func expectedOfBMC(confirmedOn confirmed: String?, machine: SystemUUID? = read()) -> SystemUUID? {
        confirmed.flatMap { SystemUUID($0) } == machine ? nil : machine
    }

    /// Whether a BMC that gives this GUID belongs to another server. One without a number of its own proves nothing.
    package func excludes(_ guid: [UInt8]) -> Bool { !Self.isShared(guid) && order(in: guid) == nil }

    /// What to do about such a BMC.
    /// - Parameter section: of the configuration.
    package func adviceOnAnotherBMC(in section: String) -> String {
        "Check \(section).address. If the BMC's identify light shows that it is this server's, set \(section).system_uuid = \"\(self)\"."
    }

    /// In which order `guid` is this UUID; nil if it is another one.
    package func order(in guid: [UInt8]) -> Order? {
        Order.allCases.first { sent($0) == guid }
    }

    package func sent(_ order: Order) -> [UInt8] {
        let firmware = [3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15].map { bytes[$0] }
        return switch order {
        case .backwards: bytes.reversed()
        case .written: bytes
        case .firmware: firmware
        case .firmwareBackwards: firmware.reversed()
        }
    }
}

extension SystemUUID: CustomStringConvertible {
    package var description: String {
        let digits = bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }
        return [0..<4, 4..<6, 6..<8, 8..<10, 10..<16].map { digits[$0].joined() }
            .joined(separator: "-")
    }
}
