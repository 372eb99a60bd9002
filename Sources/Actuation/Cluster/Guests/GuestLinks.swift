/// The links that the cluster's guests are attached to, on whichever node they run.
struct GuestLinks {
    /// By resource. A guest that is missing from the reports, as it may be during a move, keeps its links.
    private var known: [String: [String]] = [:]

    /// nil without any.
    var all: [String]? {
        let names: [String] = Set(known.values.joined()).sorted()
        return names.isEmpty ? nil : names
    }

    mutating func update(_ layout: GuestLayout?, _ reports: [String: GuestReport]) {
        var current: [String: [String]] = [:]
        for guest in layout?.guests ?? [] {
            guard let source: String = guest.source else { continue }
            let inventory: GuestInventory? = reports[source]?.inventory
            let names: [String] = inventory?.names[guest.id].map { [$0] } ?? layout?.domainNames[guest.id] ?? []
            let domain: GuestInventory.Domain? = names.compactMap { inventory?.domains[$0] }.first
            current[guest.id] = domain.map { $0.links ?? [] } ?? known[guest.id]
        }
        known = current
    }
}
