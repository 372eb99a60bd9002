internal import HealthModel
internal import LinuxAccess
internal import ProbeRuntime

/// Batteries that the kernel knows: a UPS on USB, the battery of a small machine. The power supplies of a server are the
/// BMC's to tell.
///
/// Source: Documentation/ABI/testing/sysfs-class-power.
struct PowerSupplies {
    let root: String
    static let limit = 256

    init(sys: String) {
        root = "\(sys)/class/power_supply"
    }

    func read(_ isolation: DeviceIsolation? = nil) async -> [Measurement] {
        let names = (try? KernelFile.names(in: root, limit: PowerSupplies.limit)) ?? []
        // Its type is the one thing for which the kernel does not ask the driver (power_supply_sysfs.c).
        let reads = names.filter { ["Battery", "UPS"].contains(KernelFile.line("\(root)/\($0)/type", limit: 32)) }
            .map { BatteryRead(device: Printable.clean($0, limit: 64), path: "\(root)/\($0)") }
        let answers = await isolation?.ask(all: reads) ?? [:]
        return reads.compactMap { read in
            switch answers[read.device] ?? .success(read.answer()) {
            case .success(let measurement): measurement
            case .failure(let silence):
                Measurement(component: read.component, condition: .silent, message: silence.sentence)
            }
        }
    }
}

/// One battery, whose driver asks firmware or a device on USB.
struct BatteryRead: DeviceRead {
    static let kind = "battery"
    var device: String
    var path: String

    var component: Component { Component(kind: .battery, id: device, name: device) }

    /// nil for one that is not there, or does not feed the node, as that of a mouse.
    func answer() -> Measurement? {
        guard KernelFile.line("\(path)/scope") != "Device", KernelFile.count("\(path)/present").value != 0 else {
            return nil
        }
        var draft = MeasurementDraft(component)
        draft.measurement.identity["vendor"] = KernelFile.line("\(path)/manufacturer", limit: 64)
        draft.measurement.identity["model"] = KernelFile.line("\(path)/model_name", limit: 64)
        let charge = KernelFile.answer("\(path)/capacity") { bytes -> Double? in
            guard let percent = KernelText.count(bytes), percent <= 100 else { return nil }
            return Double(percent)
        }
        draft.add(.batteryCharge, charge, .percent)
        draft.add(.batteryRuntime, KernelFile.count("\(path)/time_to_empty_now").map { Double($0) }, .seconds)
        if KernelFile.line("\(path)/status") == "Discharging" { draft.say(.onBattery) }
        if let level = KernelFile.line("\(path)/capacity_level"), level == "Low" || level == "Critical" {
            draft.say(.lowBattery)
        }
        if let health = KernelFile.line("\(path)/health", limit: 64),
            [
                "Dead", "Over voltage", "Overheat",
                "Unspecified failure", "Watchdog timer expire", "Safety timer expire",
            ].contains(health)
        {
            draft.say(.batteryFailed)
            draft.measurement.notes.append("health: \(health)")
        }
        return draft.finished(otherwise: "\(path) gives no charge; see whether its driver can read the battery.")
    }
}
