internal import HealthModel
internal import LinuxAccess
internal import RedfishClient

extension PowerSupplies {
    /// From the system's chassis: its Power resource, or the PowerSubsystem that replaces it (DMTF DSP0268).
    init(system: JSONValue, get: (String) throws -> JSONValue) throws {
        func follow(_ link: JSONValue?) throws -> JSONValue? { try link?["@odata.id"]?.string.map(get) }
        let chassis: JSONValue? = try follow(system["Links"]?["Chassis"]?.array.first)
        var supplies: [JSONValue] = try follow(chassis?["Power"])?["PowerSupplies"]?.array ?? []
        if supplies.isEmpty {
            let collection: JSONValue? = try follow(follow(chassis?["PowerSubsystem"])?["PowerSupplies"])
            supplies = try (collection?["Members"]?.array ?? []).compactMap(follow)
        }
        self.init()
        for (index, supply) in supplies.enumerated() {
            let state: String? = supply["Status"]?["State"]?.string
            guard state != "Absent" else { continue }
            count += 1
            let health: String = supply["Status"]?["Health"]?.string ?? "OK"
            if health != "OK" || state == "UnavailableOffline" || supply["LineInputStatus"]?.string == "LossOfInput" {
                lost.insert("supply \(index + 1)")
            }
        }
    }
}
