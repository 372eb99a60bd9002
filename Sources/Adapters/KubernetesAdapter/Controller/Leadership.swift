internal import HealthModel
internal import LinuxAccess

/// Holds a Lease, so that only one replica counts the budget and acts.
final class Leadership {
    private static let term: Duration = .seconds(15)

    private let api: KubeAPI
    private let identity: String
    private let leases: String
    /// When the last successful write was sent.
    private var renewedAt: MonotonicInstant?
    /// Another holder's term is measured on this clock, from when its last write was seen.
    private var seen: (version: JSONValue?, at: MonotonicInstant)?

    init(_ api: KubeAPI, namespace: String, identity: String) {
        (self.api, self.identity) = (api, identity)
        leases = "/apis/coordination.k8s.io/v1/namespaces/\(namespace)/leases"
    }

    /// True if this replica leads, for at least as long as one more write can take.
    func holds() throws -> Bool {
        if let renewedAt, renewedAt.age(at: MonotonicClock.now()) < Self.term - KubeAPI.writeTimeout * 2 { return true }
        renewedAt = nil
        let lease: JSONValue? = try api.find("\(leases)/forewarn")
        let (version, now): (JSONValue?, MonotonicInstant) = (
            lease?["metadata", "resourceVersion"], MonotonicClock.now()
        )
        if let holder: String = lease?["spec", "holderIdentity"]?.string, holder != identity {
            if seen?.version != version { seen = (version, now) }
            guard let seen, seen.at.age(at: now) >= Self.term else { return false }
        }
        let claim: JSONValue = [
            "metadata": ["name": "forewarn", "resourceVersion": version ?? .null],
            "spec": [
                "holderIdentity": .string(identity), "leaseDurationSeconds": .integer(Self.term.components.seconds),
                "renewTime": .string(KubeTime.text(Int64(WallClock.now())).dropLast() + ".000000Z"),
            ],
        ]
        do {
            try api.write(lease == nil ? "POST" : "PUT", lease == nil ? leases : "\(leases)/forewarn", claim)
        } catch let error as KubeError where error.status == 409 {
            return false
        }
        renewedAt = now
        return true
    }

    /// Lets another replica take over at once, which matters when the leader has evicted itself.
    func resign() throws {
        guard let lease: JSONValue = try api.find("\(leases)/forewarn"),
            lease["spec", "holderIdentity"]?.string == identity
        else { return }
        try api.write("PUT", "\(leases)/forewarn", ["metadata": lease["metadata"] ?? .null, "spec": [:]])
    }
}
