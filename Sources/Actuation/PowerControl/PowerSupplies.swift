/// A server's power supplies as its BMC reports them.
package struct PowerSupplies: Equatable, Sendable {
    /// How many are installed.
    package var count: Int
    /// Those that have lost their input or failed. Many BMCs do not tell the two apart.
    package var lost: Set<String>

    package init(count: Int = 0, lost: Set<String> = []) {
        (self.count, self.lost) = (count, lost)
    }
}

/// Reads the power supplies of one server, repeatedly.
package final class SupplyReader {
    private typealias Sensor = (lun: UInt8, number: UInt8)

    private var sensors: [Sensor]?

    package init() {}

    /// If a BMC is enrolled, any other is refused.
    package func read(_ device: FenceDevice) throws -> PowerSupplies {
        let session: any PowerSession = try device.open()
        defer { session.close() }
        if let pin = device.pin {
            try IdentityLock.prove(session.readIdentity(), is: pin, device: device.target.address)
        }
        if let redfish = session as? RedfishPowerSession { return try redfish.readSupplies() }
        return try read(IPMIChannel(session, name: device.target.address))
    }

    /// Get Sensor Reading (IPMI 2.0, 35.14). Offset 0 is presence, 1 failure, 3 and 4 lost input (table 42-3, type 08h).
    package func read(_ channel: IPMIChannel) throws -> PowerSupplies {
        let known: [Sensor] = try sensors ?? Self.findSensors(channel)
        sensors = known
        var supplies: PowerSupplies = PowerSupplies()
        for sensor in known {
            let (code, data): (UInt8, [UInt8]) = try channel.ask(.sensor, [0x2D, sensor.number], lun: sensor.lun)
            // An empty bay has no reading. Any other error would make the count too low.
            guard [0, 0xCB, 0xCD, 0xD5].contains(code) else { throw Self.unreadable(channel) }
            guard code == 0, data.count > 2, data[1] & 0x20 == 0 else { continue }
            if data[2] & 0x01 != 0 { supplies.count += 1 }
            if data[2] & 0x1A != 0 { supplies.lost.insert("sensor \(Int(sensor.lun) << 8 | Int(sensor.number))") }
        }
        return supplies
    }

    /// The BMC's own discrete power supply sensors, from full and compact records (IPMI 2.0, 43.1 and 43.2).
    private static func findSensors(_ channel: IPMIChannel) throws -> [Sensor] {
        var found: [Sensor] = []
        var seen: Set<[UInt8]> = [[0xFF, 0xFF]]
        var id: [UInt8] = [0, 0]
        while seen.insert(id).inserted {
            let answer: [UInt8] = try recordStart(id, channel)
            let record: [UInt8] = Array(answer.dropFirst(2))
            id = Array(answer.prefix(2))
            guard record.count > 13, [1, 2].contains(record[3]), record[5] == 0x20, record[12] == 0x08,
                record[13] == 0x6F
            else { continue }
            let sharing: UInt8 = record[3] == 2 && record.count > 23 ? max(1, record[23] & 0x0F) : 1
            for offset in 0..<sharing { found.append((record[6] & 0x03, record[7] &+ offset)) }
        }
        return found
    }

    /// Get SDR (IPMI 2.0, 33.12): the next id and the first bytes. It reserves only if the BMC insists, since that cancels
    /// the probe's reservation.
    private static func recordStart(_ id: [UInt8], _ channel: IPMIChannel) throws -> [UInt8] {
        for length: UInt8 in [24, 14, 5] {
            let place: [UInt8] = id + [0, length]
            var answer: (code: UInt8, data: [UInt8]) = try channel.ask(.storage, [0x23, 0, 0] + place)
            if answer.code == 0xC5 {
                let reservation: [UInt8] = try channel.ask(.storage, [0x22]).data
                answer = try channel.ask(.storage, [0x23] + reservation + place)
            }
            if answer.code == 0, answer.data.count >= 2 { return answer.data }
        }
        throw unreadable(channel)
    }

    private static func unreadable(_ channel: IPMIChannel) -> IPMIChannel.Failure {
        IPMIChannel.Failure(description: "The sensors of the BMC \(channel.name) cannot be read.")
    }
}
