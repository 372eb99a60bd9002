internal import HealthModel

/// This node's ability to switch a peer off. Advice only: the fault may as well be the peer's, and a node that is yellow would
/// refuse a power-off that it could still make by its second way. What stops a move is the gate.
enum FencingRules {
    private static let source = "Pacemaker Explained, Fencing Topologies; stonith_admin(8): --query"

    static let rows: [MeasurementRule] = [
        ArrayRules.row(
            "fencing.lost", .advisory, [.fencing], .says(.fencingLost), family: "fencing", rank: 2,
            advice: "Run forewarn bmc doctor for that node; if it died now, nothing would fail over.", source: source),
        ArrayRules.row(
            "fencing.device-lost", .advisory, [.fencing], .says(.fenceDeviceLost), family: "fencing", rank: 1,
            advice: "Repair the fence device that forewarn status names; another fencing method still works.",
            source: source),
    ]
}
