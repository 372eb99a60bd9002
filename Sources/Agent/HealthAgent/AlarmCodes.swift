package import HealthModel

/// The alarms of the daemon's services; docs/reference/alarms.md explains each.
extension Alarm.Code {
    package static let configurationRefused: Alarm.Code = Alarm.Code(rawValue: "configuration-refused")
    package static let driveHistoryUnreadable: Alarm.Code = Alarm.Code(rawValue: "drive-history-unreadable")
    package static let driveHistoryUnwritable: Alarm.Code = Alarm.Code(rawValue: "drive-history-unwritable")
    package static let historyUnwritable: Alarm.Code = Alarm.Code(rawValue: "history-unwritable")
    package static let holdExpired: Alarm.Code = Alarm.Code(rawValue: "hold-expired")
    package static let journalUnwritable: Alarm.Code = Alarm.Code(rawValue: "journal-unwritable")
    package static let probeConnectionLimit: Alarm.Code = Alarm.Code(rawValue: "probe-connection-limit")
    package static let probeKeepsExiting: Alarm.Code = Alarm.Code(rawValue: "probe-keeps-exiting")
    package static let probeReportInvalid: Alarm.Code = Alarm.Code(rawValue: "probe-report-invalid")
    package static let problemsUnreadable: Alarm.Code = Alarm.Code(rawValue: "problems-unreadable")
    package static let problemsUnwritable: Alarm.Code = Alarm.Code(rawValue: "problems-unwritable")
}
