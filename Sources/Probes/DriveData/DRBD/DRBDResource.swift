package import HealthModel

/// One DRBD resource as its node sees it (drbd.conf(5), drbdsetup(8) "status"). Words are the kernel's own; nil is what
/// was not said.
package struct DRBDResource: Equatable, Sendable {
    package var name: String
    package var role: String?
    package var isSuspended = false
    /// By volume.
    package var devices: [Int: String] = [:]
    /// By the peer's node id.
    package var connections: [Int: Connection] = [:]

    package struct Connection: Equatable, Sendable {
        package var peer: String
        package var state: String?
        package var role: String?
        /// By volume.
        package var volumes: [Int: Volume] = [:]

        package init(peer: String) { self.peer = peer }

        /// A tiebreaker or client: the peer is configured without a disk for every volume.
        var isClient: Bool { !volumes.isEmpty && volumes.values.allSatisfy(\.isClient) }
    }

    package struct Volume: Equatable, Sendable {
        package var disk: String?
        package var replication: String?
        /// Bytes; nil where the stream does not count them.
        package var outOfSync: Double?
        /// DRBD 9's `peer-client`. It comes from the local configuration, so it is known while disconnected too.
        package var isConfiguredDiskless: Bool = false

        package init() {}

        var isClient: Bool { isConfiguredDiskless && (disk == "Diskless" || disk == "DUnknown") }
    }

    package init(name: String) { self.name = name }

    /// A node that never had a disk for it is not one that lost it.
    static func disk(_ state: String, isClient: Bool) -> String {
        isClient && state == "Diskless" ? "Client" : state
    }

    /// The resource in the vocabulary of the rules.
    package var measurement: Measurement {
        var states: Set<StateName> = []
        if role == "Primary" { states.insert(.replicaPrimary) }
        if isSuspended { states.insert(.replicaSuspended) }
        if devices.values.contains("Diskless") { states.insert(.replicaDiskless) }
        for connection in connections.values {
            if connection.state != "Connected" {
                states.insert(connection.isClient ? .replicaClientDisconnected : .replicaDisconnected)
            }
            for volume in connection.volumes.values where !volume.isClient {
                if volume.disk != "UpToDate" || volume.outOfSync ?? 0 > 0 { states.insert(.replicaOutOfSync) }
                switch volume.replication {
                case "SyncSource", "PausedSyncS": states.formUnion([.resyncSource, .replicaOutOfSync])
                case "SyncTarget", "PausedSyncT": states.formUnion([.resyncTarget, .replicaOutOfSync])
                default: break
                }
            }
        }
        if isInSync { states.insert(.replicaInSync) }
        if isWholeOnPeers { states.insert(.replicaPeerCurrent) }
        let behind = connections.values.flatMap { $0.volumes.values }.filter { !$0.isClient }.compactMap(\.outOfSync)
            .max()
        return Measurement(
            component: Component(kind: .replica, id: name, name: name),
            identity: role.map { ["role": $0] } ?? [:],
            quantities: behind.map { [Quantity(.outOfSync, $0, .bytes)] } ?? [], states: states.sorted(),
            notes: notes)
    }

    /// Whole here, whole there, and connected; anything that was not said is a no.
    package var isInSync: Bool {
        everyPeerCopy { disk, peer in
            disk == "UpToDate" && peer.replication == "Established" && peer.outOfSync ?? 0 == 0
        }
    }

    /// Whole on every peer, and connected, whatever the copy here is like: it may have lost its disk, or be brought up to date.
    package var isWholeOnPeers: Bool {
        everyPeerCopy { disk, peer in
            switch peer.replication {
            case "SyncTarget", "PausedSyncT": true
            // Blocks that differ where the copy here is no good are missing here.
            case "Established", "VerifyS", "VerifyT": disk != "UpToDate" || peer.outOfSync ?? 0 == 0
            default: false
            }
        }
    }

    /// Whether each volume has a copy on a peer, and all copies are connected, up to date and meet the condition.
    private func everyPeerCopy(_ condition: (_ localDisk: String, Volume) -> Bool) -> Bool {
        guard !devices.isEmpty, !isSuspended else { return false }
        return devices.allSatisfy { number, disk in
            let holders: [Connection] = connections.values.filter { $0.volumes[number]?.isClient != true }
            return !holders.isEmpty
                && holders.allSatisfy { connection in
                    guard connection.state == "Connected", let peer = connection.volumes[number] else { return false }
                    return peer.disk == "UpToDate" && condition(disk, peer)
                }
        }
    }

    private var notes: [String] {
        connections.sorted { $0.key < $1.key }.map { _, connection in
            let volumes = connection.volumes.sorted { $0.key < $1.key }
                .map { "volume \($0.key) \($0.value.disk ?? "unknown"), \($0.value.replication ?? "unknown")" }
            return "\(connection.peer): \(connection.state ?? "unknown"); \(volumes.joined(separator: "; "))"
        }
    }
}
