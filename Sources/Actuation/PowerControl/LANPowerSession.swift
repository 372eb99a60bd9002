internal import CFreeIPMI
internal import HealthModel
internal import LinuxAccess

/// An open RMCP+ session; the only owner of the C handle.
package final class LANPowerSession: PowerSession {
    private(set) var handle: OpaquePointer?
    private let device: String
    /// FreeIPMI drops an answer to any but its newest request without a word.
    package let repeatsAfter: Duration

    private let answered: (Duration) -> Void

    /// - Parameter answered: is told what each answer took.
    init(
        _ handle: OpaquePointer, device: String, repeatsAfter: Duration,
        answered: @escaping (Duration) -> Void = { _ in }
    ) {
        self.answered = answered
        self.handle = handle
        self.device = device
        self.repeatsAfter = repeatsAfter
    }

    deinit { close() }

    package func close() {
        fwpc_close(handle)
        handle = nil
    }

    package func readPower() throws(PowerError) -> ChassisPowerState {
        var power: Int32 = -1
        try call { fwpc_read_power($0, &power) }
        return switch power {
        case 0: .off
        case 1: .on
        default: .unknown
        }
    }

    package func powerDown() throws(PowerError) {
        do { try call { fwpc_power_down($0) } } catch {
            guard error.code == .bmcError, !isBusy else { throw error }
            throw PowerError(.commandRejected, device: device, detail: error.detail)
        }
    }

    package func powerUp() throws(PowerError) {
        try call { fwpc_power_up($0) }
    }

    package func readIdentity() throws(PowerError) -> BMCIdentity {
        var device = fwpc_device_id()
        try call { fwpc_read_device_id($0, &device) }
        let guid: [UInt8]?
        do {
            guid = try readSystemGUID()
        } catch {
            var failure = error
            failure.withholdsGUID = device.is_starting == 0 && !isBusy && [.timeout, .bmcError].contains(error.code)
            throw failure
        }
        return BMCIdentity(
            pin: BMCPin(
                systemGUID: guid, manufacturer: device.manufacturer, product: device.product,
                device: device.device),
            firmwareMajor: device.firmware_major, firmwareMinor: device.firmware_minor,
            isStarting: device.is_starting != 0)
    }

    package func isStarting() throws(PowerError) -> Bool {
        var device = fwpc_device_id()
        do {
            try call { fwpc_read_device_id($0, &device) }
            return device.is_starting != 0
        } catch {
            guard let handle, fwpc_completion_code(handle) > 0 else { throw error }
            // Busy, SDR repository or firmware being updated, initialisation in progress (IPMI 2.0, table 5-2). Whoever does not
            // know this question, which every BMC has to know, says nothing about itself.
            return [0xC0, 0xD0, 0xD1, 0xD2].contains(fwpc_completion_code(handle))
        }
    }

    /// Nil if the BMC says that it has none.
    private func readSystemGUID() throws(PowerError) -> [UInt8]? {
        var guid = [UInt8](repeating: 0, count: 16)
        var unspecified = 0
        while true {
            do {
                try call { fwpc_read_system_guid($0, &guid) }
                return guid
            } catch {
                guard let handle else { throw error }
                switch fwpc_completion_code(handle) {
                // Invalid command, not there, disabled (IPMI 2.0, table 5-2).
                case 0xC1, 0xCB, 0xD6: return nil
                // Unspecified: what OpenBMC always says where nobody has set one, and others may say once.
                case 0xFF where unspecified == 2: return nil
                case 0xFF: unspecified += 1
                default: throw error
                }
            }
        }
    }

    /// The last answer was busy, timeout, out of space, updating, initialising or destination unavailable (IPMI 2.0, table 5-2).
    private var isBusy: Bool {
        [0xC0, 0xC3, 0xC4, 0xD0, 0xD1, 0xD2, 0xD3].contains(handle.map { fwpc_completion_code($0) } ?? 0)
    }

    private func call(_ body: (OpaquePointer) -> Int32) throws(PowerError) {
        guard let handle else {
            throw PowerError(.system, device: device, detail: "the session was closed before")
        }
        let startedAt = MonotonicClock.now()
        let error = body(handle)
        guard error != 0 else {
            answered(startedAt.age(at: MonotonicClock.now()))
            return
        }
        let code = fwpc_completion_code(handle)
        throw FreeIPMIError(number: error, completionCode: code < 0 ? nil : UInt8(clamping: code)).commanding(device)
    }
}
