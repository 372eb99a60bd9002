internal import CIPMIMonitoring

/// FreeIPMI's workaround flags by the names of its commands (ipmi-sensors(8), WORKAROUNDS).
///
/// The numbers are libipmimonitoring's; libfreeipmi's are the same (freeipmi/api/ipmi-api.h).
enum WorkaroundFlags {
    private static let lan: [(name: String, flag: ipmi_monitoring_workaround_flags)] = [
        ("authcap", IPMI_MONITORING_WORKAROUND_FLAGS_PROTOCOL_VERSION_2_0_AUTHENTICATION_CAPABILITIES),
        ("intel20", IPMI_MONITORING_WORKAROUND_FLAGS_PROTOCOL_VERSION_2_0_INTEL_2_0_SESSION),
        ("supermicro20", IPMI_MONITORING_WORKAROUND_FLAGS_PROTOCOL_VERSION_2_0_SUPERMICRO_2_0_SESSION),
        ("sun20", IPMI_MONITORING_WORKAROUND_FLAGS_PROTOCOL_VERSION_2_0_SUN_2_0_SESSION),
        ("opensesspriv", IPMI_MONITORING_WORKAROUND_FLAGS_PROTOCOL_VERSION_2_0_OPEN_SESSION_PRIVILEGE),
        ("integritycheckvalue", IPMI_MONITORING_WORKAROUND_FLAGS_PROTOCOL_VERSION_2_0_NON_EMPTY_INTEGRITY_CHECK_VALUE),
        ("nochecksumcheck", IPMI_MONITORING_WORKAROUND_FLAGS_PROTOCOL_VERSION_2_0_NO_CHECKSUM_CHECK),
    ]
    private static let inBand: [(name: String, flag: ipmi_monitoring_workaround_flags)] = [
        ("assumeio", IPMI_MONITORING_WORKAROUND_FLAGS_INBAND_ASSUME_IO_BASE_ADDRESS),
        ("spinpoll", IPMI_MONITORING_WORKAROUND_FLAGS_INBAND_SPIN_POLL),
    ]

    /// What concerns the reading of sensors, and not the way to the BMC. The library has no other place for them.
    private static let reading: [(name: String, flag: ipmi_monitoring_sensor_reading_flags)] = [
        ("discretereading", IPMI_MONITORING_SENSOR_READING_FLAGS_DISCRETE_READING),
        ("ignorescanningdisabled", IPMI_MONITORING_SENSOR_READING_FLAGS_IGNORE_SCANNING_DISABLED),
        ("assumebmcowner", IPMI_MONITORING_SENSOR_READING_FLAGS_ASSUME_BMC_OWNER),
        ("assumemaxsdrrecordcount", IPMI_MONITORING_SENSOR_READING_FLAGS_ASSUME_MAX_SDR_RECORD_COUNT),
    ]

    static func readingMask(of target: BMCTarget) -> UInt32 {
        reading.filter { target.workaroundFlags.contains($0.name) }.reduce(0) { $0 | $1.flag.rawValue }
    }

    /// The flags of the session.
    /// - Throws: `BMCError` with code `configuration` for a name that the transport does not know.
    static func mask(of target: BMCTarget) throws(BMCError) -> UInt32 {
        let table =
            switch target.transport {
            case .openIPMI: inBand
            case .lan: lan
            }
        var mask: UInt32 = 0
        for name in target.workaroundFlags where !reading.contains(where: { $0.name == name }) {
            guard let row = table.first(where: { $0.name == name }) else {
                let known = (table.map(\.name) + reading.map(\.name)).joined(separator: ", ")
                throw BMCError(
                    .configuration, "The workaround flag \"\(name)\" is not known for this BMC: use one of \(known).")
            }
            mask |= row.flag.rawValue
        }
        return mask
    }
}
