internal import HealthModel

/// The alarms of the state machine; docs/reference/alarms.md explains each.
extension Alarm.Code {
    static let agentStalled: Alarm.Code = Alarm.Code(rawValue: "agent-stalled")
    static let awaitingProbes: Alarm.Code = Alarm.Code(rawValue: "awaiting-probes")
    static let clusterUnreachable: Alarm.Code = Alarm.Code(rawValue: "cluster-unreachable")
    static let drainReminder: Alarm.Code = Alarm.Code(rawValue: "drain-reminder")
    static let evacuationLeftOver: Alarm.Code = Alarm.Code(rawValue: "evacuation-left-over")
    static let evacuationVetoed: Alarm.Code = Alarm.Code(rawValue: "evacuation-vetoed")
    static let eventLogFull: Alarm.Code = Alarm.Code(rawValue: "event-log-full")
    static let fenceDeviceFailed: Alarm.Code = Alarm.Code(rawValue: "fence-device-failed")
    static let fencingTestFailed: Alarm.Code = Alarm.Code(rawValue: "fencing-test-failed")
    static let heartbeatFailed: Alarm.Code = Alarm.Code(rawValue: "heartbeat-failed")
    static let installationIncomplete: Alarm.Code = Alarm.Code(rawValue: "installation-incomplete")
    static let nodeUnhealthy: Alarm.Code = Alarm.Code(rawValue: "node-unhealthy")
    static let observeOnly: Alarm.Code = Alarm.Code(rawValue: "observe-only")
    static let peerNotOff: Alarm.Code = Alarm.Code(rawValue: "peer-not-off")
    static let previewTooSlow: Alarm.Code = Alarm.Code(rawValue: "preview-too-slow")
    static let rulesDemoted: Alarm.Code = Alarm.Code(rawValue: "rules-demoted")
    static let standaloneHealthUnknown: Alarm.Code = Alarm.Code(rawValue: "standalone-health-unknown")
    static let stateUnreadable: Alarm.Code = Alarm.Code(rawValue: "state-unreadable")
    static let stateUnwritable: Alarm.Code = Alarm.Code(rawValue: "state-unwritable")
    static let versionDiffers: Alarm.Code = Alarm.Code(rawValue: "version-differs")
    static let versionMismatch: Alarm.Code = Alarm.Code(rawValue: "version-mismatch")
}
