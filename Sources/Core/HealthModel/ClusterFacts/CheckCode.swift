/// The ID of a readiness or doctor check, or the code of an alarm that is shown as one. A code from a newer version is kept
/// as it is.
package struct CheckCode: RawRepresentable, Codable, Hashable, Sendable, CustomStringConvertible {
    package let rawValue: String

    package init(rawValue: String) {
        self.rawValue = rawValue
    }

    package init(_ alarm: Alarm.Code) {
        rawValue = alarm.rawValue
    }

    package var description: String { rawValue }
}

/// Every check. docs/reference/setup.md explains them.
extension CheckCode {
    package static let acl: CheckCode = CheckCode(rawValue: "acl")
    package static let agent: CheckCode = CheckCode(rawValue: "agent")
    package static let capacity: CheckCode = CheckCode(rawValue: "capacity")
    package static let cliConstraint: CheckCode = CheckCode(rawValue: "cli-constraint")
    package static let cloneInstance: CheckCode = CheckCode(rawValue: "clone-instance")
    package static let cluster: CheckCode = CheckCode(rawValue: "cluster")
    package static let connectivity: CheckCode = CheckCode(rawValue: "connectivity")
    package static let crash: CheckCode = CheckCode(rawValue: "crash")
    package static let databaseAgent: CheckCode = CheckCode(rawValue: "database-agent")
    package static let databaseSetting: CheckCode = CheckCode(rawValue: "database-setting")
    package static let drbdFencing: CheckCode = CheckCode(rawValue: "drbd-fencing")
    package static let drbdProtocol: CheckCode = CheckCode(rawValue: "drbd-protocol")
    package static let drbdSplitBrain: CheckCode = CheckCode(rawValue: "drbd-split-brain")
    package static let enrolment: CheckCode = CheckCode(rawValue: "enrolment")
    package static let evacuation: CheckCode = CheckCode(rawValue: "evacuation")
    package static let fenceDevice: CheckCode = CheckCode(rawValue: "fence-device")
    package static let fenceHosts: CheckCode = CheckCode(rawValue: "fence-hosts")
    package static let fenceTest: CheckCode = CheckCode(rawValue: "fence-test")
    package static let fenceTimeout: CheckCode = CheckCode(rawValue: "fence-timeout")
    package static let fencing: CheckCode = CheckCode(rawValue: "fencing")
    package static let fencingDelays: CheckCode = CheckCode(rawValue: "fencing-delays")
    package static let fencingDisabled: CheckCode = CheckCode(rawValue: "fencing-disabled")
    package static let guestAgent: CheckCode = CheckCode(rawValue: "guest-agent")
    package static let guestDefinition: CheckCode = CheckCode(rawValue: "guest-definition")
    package static let guestFirmware: CheckCode = CheckCode(rawValue: "guest-firmware")
    package static let hardware: CheckCode = CheckCode(rawValue: "hardware")
    package static let heartbeat: CheckCode = CheckCode(rawValue: "heartbeat")
    package static let interleave: CheckCode = CheckCode(rawValue: "interleave")
    package static let migrationLink: CheckCode = CheckCode(rawValue: "migration-link")
    package static let migrationLogin: CheckCode = CheckCode(rawValue: "migration-login")
    package static let mode: CheckCode = CheckCode(rawValue: "mode")
    package static let monitor: CheckCode = CheckCode(rawValue: "monitor")
    package static let node: CheckCode = CheckCode(rawValue: "node")
    package static let nodeHealth: CheckCode = CheckCode(rawValue: "node-health")
    package static let notification: CheckCode = CheckCode(rawValue: "notification")
    package static let ordering: CheckCode = CheckCode(rawValue: "ordering")
    package static let outage: CheckCode = CheckCode(rawValue: "outage")
    package static let outlets: CheckCode = CheckCode(rawValue: "outlets")
    package static let pinned: CheckCode = CheckCode(rawValue: "pinned")
    package static let preference: CheckCode = CheckCode(rawValue: "preference")
    package static let preferredRing: CheckCode = CheckCode(rawValue: "preferred-ring")
    package static let priority: CheckCode = CheckCode(rawValue: "priority")
    package static let probes: CheckCode = CheckCode(rawValue: "probes")
    package static let quorum: CheckCode = CheckCode(rawValue: "quorum")
    package static let readiness: CheckCode = CheckCode(rawValue: "readiness")
    package static let removedNode: CheckCode = CheckCode(rawValue: "removed-node")
    package static let replication: CheckCode = CheckCode(rawValue: "replication")
    package static let replicationLink: CheckCode = CheckCode(rawValue: "replication-link")
    package static let requires: CheckCode = CheckCode(rawValue: "requires")
    package static let resource: CheckCode = CheckCode(rawValue: "resource")
    package static let sbd: CheckCode = CheckCode(rawValue: "sbd")
    package static let secondLevel: CheckCode = CheckCode(rawValue: "second-level")
    package static let singleRing: CheckCode = CheckCode(rawValue: "single-ring")
    package static let stopTimeout: CheckCode = CheckCode(rawValue: "stop-timeout")
    package static let switchRestart: CheckCode = CheckCode(rawValue: "switch-restart")
    package static let unfencing: CheckCode = CheckCode(rawValue: "unfencing")
    package static let unmonitored: CheckCode = CheckCode(rawValue: "unmonitored")
    package static let version: CheckCode = CheckCode(rawValue: "version")
}
