internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// Finds the cluster's guests and addresses that this node has although Pacemaker does not run them here (I7).
struct StrayWatch {
    /// The report, as a transient node attribute.
    static let attribute: String = "#forewarn-strays"
    /// The node and the CIB are read at different moments, so one look proves nothing.
    private static let confirmation: Duration = .seconds(3)

    /// By resource, the guest's name or the address.
    private(set) var confirmed: [String: String] = [:]
    private var suspectedSince: [String: MonotonicInstant] = [:]
    /// Those of the cluster, at the last look.
    private(set) var addresses: Set<String> = []

    func isDue(at now: MonotonicInstant) -> Bool {
        suspectedSince.contains { confirmed[$0] == nil && $1.age(at: now) >= Self.confirmation }
    }

    mutating func look(
        at cib: CIBReading, from node: String, isIdle: Bool, guests: [String], addresses own: () -> [String],
        at now: MonotonicInstant
    ) {
        let configured: [String: String] = Self.addresses(in: cib.primitives)
        addresses = Set(configured.values)
        let present: [String] = configured.isEmpty ? [] : own()
        var found: [String: String] = configured.filter { _, address in
            // Several resources may have one address, for different roles or networks.
            present.contains(address)
                && configured.allSatisfy { $1 != address || cib.wasLastActive($0, on: node) == false }
        }
        for guest in guests.isEmpty ? [] : ManagedGuest.all(in: cib) where guest.isActive(on: node) == false {
            guard let name: String = guest.domainNames.first(where: guests.contains),
                case let placement = GuestPlacement(of: guest.id, in: cib), placement.isExclusive,
                !placement.isMigrating(to: node)
            else { continue }
            found[guest.id] = name
        }
        // While Pacemaker is busy, it may be starting what it has not recorded yet.
        found = found.filter { isIdle || confirmed[$0.key] != nil }
        suspectedSince = found.keys.reduce(into: [:]) { $0[$1] = suspectedSince[$1] ?? now }
        confirmed = found.filter { suspectedSince[$0.key].map { $0.age(at: now) >= Self.confirmation } == true }
    }

    /// Without those that are meant to be on every node: of a clone, or on the loopback device behind a load balancer.
    private static func addresses(in resources: [Resource]) -> [String: String] {
        resources.reduce(into: [:]) { found, resource in
            guard !resource.isInstance,
                let address: [UInt8] = AddressReading.address(of: resource)?.address,
                !PacemakerBoolean.holds(resource.parameters["lvs_support"])
            else { return }
            found[resource.id] = InternetAddress.text(address)
        }
    }

    /// The attribute's value.
    var text: String { confirmed.isEmpty ? "" : RunningGuests.text(of: confirmed.map { "\($0) \($1)" }.sorted()) }

    /// nil for none.
    static func reported(in attributes: [String: String]) -> [String: String]? {
        guard let text: String = attributes[attribute] else { return nil }
        var strays: [String: String] = [:]
        for entry in RunningGuests.names(in: text) {
            let words: [Substring] = entry.split(separator: " ", maxSplits: 1)
            if words.count == 2 { strays[String(words[0])] = String(words[1]) }
        }
        return strays
    }
}
