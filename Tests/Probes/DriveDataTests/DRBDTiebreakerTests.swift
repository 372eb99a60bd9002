import DriveData
import HealthModel
import Testing

@Suite struct DRBDTiebreakerTests {
    struct Peer {
        var disk = "UpToDate"
        var client = false
        var behind = 0
        var connection: String { disk == "DUnknown" ? "Connecting" : "Connected" }
        var replication: String { disk == "DUnknown" ? "Off" : "Established" }
    }

    static let tiebreaker = Peer(disk: "Diskless", client: true)
    static let cases: [([Peer], Set<StateName>)] = [
        ([Peer(), tiebreaker], [.replicaInSync, .replicaPeerCurrent]),
        ([Peer(), Peer(disk: "Diskless", client: true, behind: 64)], [.replicaInSync, .replicaPeerCurrent]),
        (
            [Peer(), Peer(disk: "DUnknown", client: true)],
            [.replicaInSync, .replicaPeerCurrent, .replicaClientDisconnected]
        ),
        ([Peer(disk: "Diskless"), tiebreaker], [.replicaOutOfSync]),
        ([Peer(), Peer(disk: "Diskless")], [.replicaOutOfSync]),
        ([Peer(disk: "DUnknown"), tiebreaker], [.replicaOutOfSync, .replicaDisconnected]),
        ([Peer(), Peer(disk: "Inconsistent", client: true)], [.replicaOutOfSync]),
        ([tiebreaker], []),
    ]

    @Test(arguments: cases) func status(peers: [Peer], states: Set<StateName>) throws {
        let connections = peers.enumerated().map { id, peer in
            """
            {"peer-node-id":\(id),"connection-state":"\(peer.connection)","peer_devices":[{"volume":0,
            "replication-state":"\(peer.replication)","peer-disk-state":"\(peer.disk)",
            "peer-client":\(peer.client),"out-of-sync":\(peer.behind)}]}
            """
        }
        let text = """
            [{"name":"r0","devices":[{"volume":0,"disk-state":"UpToDate"}],
            "connections":[\(connections.joined(separator: ","))]}]
            """
        #expect(DRBDStatus.resources(Array(text.utf8))?.first?.measurement.states == states.sorted())
    }

    @Test(arguments: cases) func events(peers: [Peer], states: Set<StateName>) {
        var events = DRBDEvents()
        events.read("exists device name:r0 volume:0 disk:UpToDate client:no")
        events.read("exists -")
        for (id, peer) in peers.enumerated() {
            let device = "peer-device name:r0 peer-node-id:\(id) volume:0"
            events.read("create connection name:r0 peer-node-id:\(id) connection:\(peer.connection)")
            events.read("create \(device) peer-disk:\(peer.disk) peer-client:\(peer.client ? "yes" : "no")")
            events.read("change \(device) replication:\(peer.replication) out-of-sync:\(peer.behind)")
        }
        #expect(events.resources.first?.measurement.states == states.sorted())
    }
}
