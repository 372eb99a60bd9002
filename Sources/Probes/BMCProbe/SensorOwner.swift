/// The controller and LUN within which a sensor number is unique (IPMI 2.0 section 43.1, bytes 6 and 7).
struct SensorOwner: Hashable {
    static let bmc: SensorOwner = SensorOwner(id: 0x20, lun: 0)

    /// An IPMB address if even, a software id if odd.
    let id: UInt8
    let lun: UInt8

    /// - Parameter lun: only its two low bits count, and software has none.
    init(id: UInt8, lun: UInt8) {
        self.id = id
        self.lun = id & 1 == 1 ? 0 : lun & 0x03
    }

    var isSoftware: Bool { id & 1 == 1 }

    /// The end of a component id: "", "@0x2C" or "@0x20.1".
    var suffix: String {
        self == .bmc ? "" : "@\(SensorVocabulary.hexadecimal(id))" + (lun == 0 ? "" : ".\(lun)")
    }
}
