internal import HealthModel
internal import LinuxAccess
internal import RedfishClient

/// Reads and switches one ComputerSystem (DMTF DSP0268).
final class RedfishPowerSession: PowerSession {
    /// HTTP pairs each response with its request, so none can hide another.
    let repeatsAfter: Duration = .seconds(86_400)
    let path: String
    private(set) var unknownPowerReason: String?
    private(set) var readingSentAt: MonotonicInstant?

    private let connection: RedfishConnection
    private let pace: RequestPace
    private let device: String
    private let checksChassis: Bool
    private let system: JSONValue
    private let resetTarget: String
    private var unusedReadingAt: MonotonicInstant?

    init(
        _ connection: RedfishConnection, pace: RequestPace, path: String, device: String, checksChassis: Bool
    ) throws(RedfishError) {
        system = try connection.get(path)
        // Checked for monitor too: a chassis or manager also has a power state, but cannot be fenced.
        guard let target = system["Actions", "#ComputerSystem.Reset"]?["target"]?.string else {
            throw .invalid("\(path) has no ComputerSystem.Reset action; systems_uri must name one system")
        }
        resetTarget = target
        unusedReadingAt = pace.clock.now()
        readingSentAt = pace.lastSentAt
        self.connection = connection
        self.pace = pace
        self.path = path
        self.device = device
        self.checksChassis = checksChassis
    }

    func readIdentity() -> BMCIdentity {
        let uuid: SystemUUID? = system["UUID"]?.string.flatMap { SystemUUID($0) }
        return BMCIdentity(pin: BMCPin(systemGUID: uuid?.sent(.written), manufacturer: 0, product: 0, device: 0))
    }

    func readSupplies() throws -> PowerSupplies { try PowerSupplies(system: system) { try connection.get($0) } }

    func readLogs() throws -> [RedfishLogs.Log] { try RedfishLogs.read(system: system) { try connection.get($0) } }

    /// A Redfish service that is starting answers 503.
    func isStarting() -> Bool { false }

    func readPower() throws(PowerError) -> ChassisPowerState { try read(checksChassis: checksChassis) }

    func readUnverifiedPower() throws(PowerError) -> ChassisPowerState { try read(checksChassis: false) }

    private func read(checksChassis: Bool) throws(PowerError) -> ChassisPowerState {
        unknownPowerReason = nil
        do throws(RedfishError) {
            let current: JSONValue = try currentSystem()
            let state: String = current["PowerState"]?.string?.filter { !$0.isWhitespace } ?? "missing"
            switch state {
            case "On", "Paused": return .on
            case "Off":
                guard checksChassis, try isOwnChassisOn() else { return .off }
                unknownPowerReason = "the system is Off but its chassis is not; see chassis_check"
            default: unknownPowerReason = "PowerState is \(Printable.clean(state, limit: 32))"
            }
            return .unknown
        } catch {
            throw PowerError(redfish: error, device: device)
        }
    }

    func powerDown() throws(PowerError) { try reset("ForceOff") }

    func powerUp() throws(PowerError) { try reset("On") }

    func refuseReadOnlyAccount() throws(PowerError) {
        guard connection.ownRole()?.hasPrefix("ReadOnly") == true else { return }
        var error: PowerError = PowerError(.privilegeInsufficient, device: device, detail: "the account is read-only")
        error.transport = .redfish
        throw error
    }

    func close() { connection.close() }

    /// The answer that opened the session serves as its first reading, if it has only just arrived.
    private func currentSystem() throws(RedfishError) -> JSONValue {
        if let readAt = unusedReadingAt.take(), readAt.age(at: pace.clock.now()) < .milliseconds(20) { return system }
        let current: JSONValue = try connection.get(path)
        readingSentAt = pace.lastSentAt
        // libcurl may have reconnected since the identity was checked.
        guard current["UUID"] == system["UUID"] else { throw .invalid("the system's UUID changed") }
        return current
    }

    /// OpenBMC derives the system's state from software, and has reported Off with power present. An enclosure or a
    /// shared chassis stays on regardless.
    private func isOwnChassisOn() throws(RedfishError) -> Bool {
        guard let links = system["Links", "Chassis"]?.array, links.count == 1, let link = links[0].link else {
            return false
        }
        do {
            let chassis: JSONValue = try connection.get(link)
            return chassis["Links", "ComputerSystems"]?.array.count == 1
                && !["Enclosure", "Rack"].contains(chassis["ChassisType"]?.string)
                && chassis["PowerState"]?.string ?? "Off" != "Off"
        } catch {
            guard [403, 404].contains(error.status) else { throw error }
            return false
        }
    }

    private func reset(_ type: String) throws(PowerError) {
        do {
            try connection.post(resetTarget, json: "{\"ResetType\":\"\(type)\"}")
        } catch {
            // How BMCs reject a command for the state that the system is already in, among other reasons.
            guard [400, 409].contains(error.status) else { throw PowerError(redfish: error, device: device) }
            throw PowerError(.commandRejected, device: device, detail: error.description)
        }
    }
}
