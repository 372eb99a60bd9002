internal import HealthModel

/// Fencing that cannot complete, whatever the devices' monitors say.
struct FencingFaults {
    let cib: CIBReading
    let fencing: FencingConfiguration

    var times: [ReadinessCheck] { fencing.isEnabled ? fencing.nodes.compactMap(timeout) + split : [] }
    var devices: [ReadinessCheck] { fencing.isEnabled ? remoteNodes : [] }

    private func timeout(of node: String) -> ReadinessCheck? {
        guard let first = FencingTimeLimit.expired(for: node, in: fencing) else { return nil }
        return ReadinessCheck(
            .fenceTimeout, subject: node, affects: .crashRecovery, "fencing of \(node) would time out",
            detail: "\(first.device.id) needs at least \(first.describe(first.shortestRun))",
            remedy: ReadinessCheck.seeDoctor)
    }

    private var split: [ReadinessCheck] {
        guard let race = SplitRace(fencing), !fencing.hasQuorumDevice || !race.respectsQuorum, race.isCertainlyUnsafe
        else { return [] }
        return [
            ReadinessCheck(
                .fencingDelays, affects: .crashRecovery, "a network split could power off both nodes",
                detail: "their fencing delays are too close together", remedy: ReadinessCheck.seeDoctor)
        ]
    }

    /// A guest node is fenced by stopping its resource. A remote node needs a device like any member.
    private var remoteNodes: [ReadinessCheck] {
        cib.primitives.compactMap { primitive in
            guard primitive["type"] == "remote", primitive["provider"] == "pacemaker", let node = primitive["id"],
                CIBReading.meta("container", of: primitive) == nil,
                CIBReading.meta("target-role", of: primitive)?.lowercased() != "stopped",
                fencing.usableLevels(for: node).isEmpty
            else { return nil }
            return ReadinessCheck(
                .fenceDevice, subject: node, affects: .crashRecovery, "the remote node \(node) has no fence device",
                detail: "if it crashes, its services start nowhere",
                remedy: "Create a device with pcmk_host_list=\(node).")
        }
    }
}
