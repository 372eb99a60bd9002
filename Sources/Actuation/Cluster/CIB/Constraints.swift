/// The constraints of a CIB, with sets, tags and scores resolved. Nothing else interprets their XML.
package struct Constraints: Sendable {
    /// A resource that needs a ticket, for one role or for all.
    struct Ticket: Sendable {
        let name: String?
        let resource: String
        let role: Role?
    }

    package private(set) var locations: [Location] = []
    package private(set) var colocations: [Colocation] = []
    package private(set) var orderings: [Ordering] = []
    private(set) var tickets: [Ticket] = []
    /// Of every constraint, in the order of the CIB.
    package let ids: [String]
    /// Positions in `locations`, by ID.
    private var places: [String: Int] = [:]

    init(_ elements: [XMLTree], _ resources: ResourceIndex) {
        ids = elements.compactMap { $0["id"] }
        for element in elements {
            switch element.name {
            case "rsc_location":
                places[element["id"] ?? ""] = locations.count
                locations.append(Location(element, resources))
            case "rsc_colocation": colocations += Colocation.all(in: element, resources)
            case "rsc_order": orderings += Ordering.all(in: element, resources)
            case "rsc_ticket":
                for set in ResourceSet.all(in: element, role: element["rsc-role"], resources) {
                    tickets += set.members.map { Ticket(name: element["ticket"], resource: $0, role: set.role) }
                }
            default: continue
            }
        }
    }

    package func location(_ id: String) -> Location? { places[id].map { locations[$0] } }
}
