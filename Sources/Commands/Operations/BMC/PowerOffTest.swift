internal import HealthModel
internal import PowerControl

/// Powers a node off as the fence agent does, then fences it again, as after a thermal trip or a board fault.
struct PowerOffTest {
    let node: String
    let device: FenceDevice
    let tell: (String) -> Void

    /// - Parameter id: the fence device that the measurement belongs to, if any.
    /// - Returns: the measurement, if the node was running.
    func run(recordedIn id: String?) throws -> PowerOffTime? {
        let off: PowerController.MeasuredOff = try fence()
        let confirmed: Int = Int(off.untilConfirmed.wholeMilliseconds)
        guard off.outcome == .poweredOff else {
            tell("\(node) was off already, read twice, after \(confirmed) ms.")
            return nil
        }
        let stopped: Int = Int(off.untilOff.wholeMilliseconds)
        tell("\(node) is off after \(stopped) ms, confirmed after \(confirmed) ms.")
        let time: PowerOffTime? = id.map { PowerOffTime(device: $0, milliseconds: stopped) }
        if device.target.redfish != nil { tell("Fencing it again; this can take longer than power_cache_time.") }
        do throws(PowerError) {
            tell("Fencing \(node) while it is already off takes \(try fence().untilConfirmed.wholeMilliseconds) ms.")
        } catch {
            if let time { tell("To record the power-off time, run: \(time.attribute.command)") }
            throw OperationsError("\(node) cannot be fenced while it is already off. \(error)")
        }
        return time
    }

    private func fence() throws(PowerError) -> PowerController.MeasuredOff {
        try device.controller(note: { _ in }).measureOff()
    }
}
