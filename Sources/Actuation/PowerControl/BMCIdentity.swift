internal import LinuxAccess

/// What of a BMC must stay the same: its system GUID and which product it is. The firmware may change.
///
/// Written as `GUID/MANUFACTURER/PRODUCT/DEVICE`: 32 hexadecimal digits in the order in which the BMC sends them, or `none`,
/// and the three numbers of Get Device ID in decimal, as `ipmitool mc info` shows them. No character of it means anything
/// to a shell, to XML or to pcs.
package struct BMCPin: Hashable, Sendable {
    /// 16 bytes as sent (IPMI 2.0, 22.14); nil for a BMC that has none.
    package let systemGUID: [UInt8]?
    /// IANA enterprise number (IPMI 2.0, 20.1).
    package let manufacturer: UInt32
    package let product: UInt16
    package let device: UInt8
    /// If it is set, the BMC is known only by its server's UUID, which it may send in any order.
    private var machine: SystemUUID?

    init(machine: SystemUUID) {
        self.init(systemGUID: machine.sent(.backwards), manufacturer: 0, product: 0, device: 0)
        self.machine = machine
    }

    /// - Parameter systemGUID: one that many boards have is none.
    package init(systemGUID: [UInt8]?, manufacturer: UInt32, product: UInt16, device: UInt8) {
        self.systemGUID = systemGUID.flatMap { SystemUUID.isShared($0) ? nil : $0 }
        self.manufacturer = manufacturer
        self.product = product
        self.device = device
    }

    /// Reads what `description` writes; nil for anything else.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 4, parts[1...].allSatisfy({ $0.utf8.allSatisfy { (0x30...0x39).contains($0) } }),
            let manufacturer = UInt32(parts[1]), let product = UInt16(parts[2]), let device = UInt8(parts[3])
        else { return nil }
        if parts[0].lowercased() == "none" {
            self.init(systemGUID: nil, manufacturer: manufacturer, product: product, device: device)
            return
        }
        let digits = Array(parts[0]).compactMap { $0.isASCII ? $0.hexDigitValue.map(UInt8.init) : nil }
        guard digits.count == 32, parts[0].utf8.count == 32 else { return nil }
        let guid = (0..<16).map { digits[2 * $0] << 4 | digits[2 * $0 + 1] }
        // Zeros are no number: who wrote them meant something else. A template was enrolled for one, and counts as none.
        guard !SystemUUID.isUnset(guid) else { return nil }
        self.init(systemGUID: guid, manufacturer: manufacturer, product: product, device: device)
    }
}

// MARK: - Comparison

extension BMCPin {
    /// What an answer says about whether it is from the BMC that was enrolled.
    package enum Match: Hashable, Sendable {
        case same
        /// By its GUID it is; a firmware update gave it another product number.
        case sameWithOtherModel
        /// It does not know itself who it is, as BMCs do for a while after a restart.
        case unproven
        case another
    }

    package func match(_ identity: BMCIdentity) -> Match {
        let found = identity.pin
        if let machine, found.systemGUID.flatMap(machine.order) != nil { return .same }
        let isSameModel = (manufacturer, product, device) == (found.manufacturer, found.product, found.device)
        // Nobody has this number by chance: it proves a BMC that is starting too, and some say so for ever.
        if let systemGUID, systemGUID == found.systemGUID { return isSameModel ? .same : .sameWithOtherModel }
        // A GUID that came with an update is no reason to refuse a BMC that was enrolled by its model. Some say for ever that they
        // are starting: what they say of the power is doubted elsewhere.
        if systemGUID == nil, isSameModel { return .same }
        if identity.isStarting { return .unproven }
        guard systemGUID != nil else { return .another }
        return found.systemGUID == nil ? .unproven : .another
    }
}

extension BMCPin: CustomStringConvertible {
    package var description: String {
        if let machine { return "system UUID \(machine)" }
        let guid = systemGUID.map { bytes in
            bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        }
        return "\(guid ?? "none")/\(manufacturer)/\(product)/\(device)"
    }
}

/// Who a BMC says it is.
package struct BMCIdentity: Hashable, Sendable {
    /// What must stay the same.
    package let pin: BMCPin
    package let firmwareMajor: UInt8
    /// Binary coded decimal (IPMI 2.0, 20.1).
    package let firmwareMinor: UInt8
    /// It initialises itself or updates its firmware or sensor records (IPMI 2.0, 20.1): what it says is not settled yet.
    package let isStarting: Bool

    package init(pin: BMCPin, firmwareMajor: UInt8 = 0, firmwareMinor: UInt8 = 0, isStarting: Bool = false) {
        self.pin = pin
        self.isStarting = isStarting
        self.firmwareMajor = firmwareMajor
        self.firmwareMinor = firmwareMinor
    }
}
