internal import HealthModel

/// Resources that are only part of a database or a guest. Messages name that service in their place.
enum ServiceHelpers {
    /// By helper, its service: the address and the measurements of a database, and the storage of a single guest.
    static func services(in cib: CIBReading) -> [String: String] {
        var found: [String: [String]] = [:]
        let databases: Set<String> = Set(cib.primitives.filter { $0.agent.database != nil }.map(\.id))
        for primitive in cib.primitives {
            if primitive.agent.isGuest {
                for id in cib.graph.colocated(with: primitive.id) where cib.resources[id]?.agent.carriesData == true {
                    found[id, default: []].append(primitive.id)
                }
            } else if databases.isEmpty {
                continue
            } else if primitive.agent.servesAddress {
                found[primitive.id] = Array(cib.graph.colocated(with: primitive.id).intersection(databases))
            } else if primitive.agent.servesClusterOnly {
                found[primitive.id] = Array(databases.intersection([primitive.parameters["resource"] ?? ""]))
            }
        }
        return found.compactMapValues { $0.count == 1 ? $0.first : nil }
    }
}
