internal import HealthModel

extension Component {
    /// The controller and LUN at the end of a BMC sensor's id ("0x2C", "0x20.1"); empty for the BMC's LUN 0. Also empty for a
    /// software id, which is odd: a BIOS logs events under the numbers of the BMC's sensors.
    var sensorOwner: Substring {
        let parts: [Substring] = id.split(separator: "#").last?.split(separator: "@") ?? []
        guard parts.count == 2, let address: UInt8 = UInt8(parts[1].dropFirst(2).prefix(2), radix: 16) else {
            return ""
        }
        return address & 1 == 0 ? parts[1] : ""
    }
}
