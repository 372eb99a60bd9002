internal import PowerControl

/// Reads any node's power supplies. A node has only its peers' fencing passwords, so it asks its own BMC as the probe does.
final class NodeSupplies {
    private let local: String
    private let bmc: LocalBMC
    private var readers: [String: SupplyReader] = [:]

    init(local: String, bmc: LocalBMC = LocalBMC()) {
        (self.local, self.bmc) = (local, bmc)
    }

    func read(_ node: String) throws -> PowerSupplies {
        let reader: SupplyReader = readers[node] ?? SupplyReader()
        readers[node] = reader
        let supplies: PowerSupplies
        do {
            supplies = try reader.read(BMCChoice(node: node).resolve().device)
        } catch  where node == local {
            supplies = try reader.read(bmc.open())
        }
        guard supplies.count > 0 else { throw OperationsError("Its BMC reports no power supply.") }
        return supplies
    }

    func count(_ node: String) throws -> Int { try read(node).count }
}
