internal import CIPMIMonitoring
internal import HealthModel
internal import LinuxAccess

/// Reads sensors with one call of libipmimonitoring, which opens a session, keeps the SDR cache and closes the session.
struct SensorSweep {
    var target: BMCTarget
    let workaroundFlags: UInt32
    let mapping: BMCErrorMapping
    let deadline: MonotonicInstant
    let end: PassEnd
    /// SDR record ids; nil: every sensor.
    var records: [Int]?
    /// The sensors belong to other controllers or LUNs.
    var isBridged: Bool = false
    /// Called after each sensor with all samples so far; true ends the call without an error.
    var isEnough: ([SensorSample]) -> Bool = { _ in false }

    /// In band, the kernel gives up on a silent controller after five seconds, and the library goes on to its next sensor.
    private static let stall: Duration = .seconds(4)

    /// The file that the library keeps the SDR in: one cache for it and for us.
    static func cacheName(host: String) -> String { "sdr.\(host)" }

    /// How a call ended.
    struct Outcome {
        /// What was read, also before an error.
        var samples: [SensorSample] = []
        /// The library stops at the first sensor that answers with an error.
        var error: BMCError?
        /// The call was ended early on purpose.
        var wasCut: Bool = false
    }

    /// What the library's callback sees after each sensor.
    private struct Progress {
        let sweep: SensorSweep
        var outcome: Outcome = Outcome()
        var lastAnswer: MonotonicInstant = MonotonicClock.now()

        /// - Returns: whether to go on.
        mutating func add(_ sample: SensorSample) -> Bool {
            let now: MonotonicInstant = MonotonicClock.now()
            if sweep.isBridged, !sweep.target.isLAN, !sample.hasReading, lastAnswer.age(at: now) >= SensorSweep.stall {
                outcome.error = sweep.mapping.error(.timeout)
                return false
            }
            lastAnswer = now
            outcome.samples.append(sample)
            outcome.wasCut = sweep.end.now() >= sweep.deadline || sweep.isEnough(outcome.samples)
            return !outcome.wasCut
        }
    }

    /// The session is closed in any case.
    func outcome() -> Outcome {
        guard let context = ipmi_monitoring_ctx_create() else {
            return Outcome(error: mapping.error(.bmcError, detail: "no memory"))
        }
        defer { ipmi_monitoring_ctx_destroy(context) }
        guard ipmi_monitoring_ctx_sdr_cache_directory(context, target.cacheDirectory) == 0,
            ipmi_monitoring_ctx_sdr_cache_filenames(context, Self.cacheName(host: "%H")) == 0
        else { return Outcome(error: mapping.error(.configuration, detail: "cache directory")) }
        let (count, number, progress) = read(context)
        var outcome: Outcome = progress.outcome
        if count < 0, !outcome.wasCut, outcome.error == nil {
            let isLate: Bool = progress.lastAnswer.age(at: MonotonicClock.now()) >= target.sessionTimeout
            outcome.error = mapping.monitoring(number, isLate: isLate)
        }
        return outcome
    }

    private func read(_ context: ipmi_monitoring_ctx_t) -> (count: Int32, number: Int32, progress: Progress) {
        // Shared: one compact record may stand for several sensors. Nothing is left out that cannot be interpreted.
        var flags =
            IPMI_MONITORING_SENSOR_READING_FLAGS_SHARED_SENSORS.rawValue | WorkaroundFlags.readingMask(of: target)
        if isBridged {
            flags |= IPMI_MONITORING_SENSOR_READING_FLAGS_BRIDGE_SENSORS.rawValue
            // That workaround would read the sensor with the same number on LUN 0.
            flags &= ~IPMI_MONITORING_SENSOR_READING_FLAGS_ASSUME_BMC_OWNER.rawValue
        }
        var progress = Progress(sweep: self)
        var wanted = (records ?? []).map { UInt32(clamping: $0) }
        let count = withConfiguration { host, configuration in
            wanted.withUnsafeMutableBufferPointer { wanted in
                withUnsafeMutablePointer(to: &progress) { progress in
                    // Called after each sensor: a BMC that answers each request late must not stretch the pass without end.
                    ipmi_monitoring_sensor_readings_by_record_id(
                        context, host, configuration, flags, wanted.isEmpty ? nil : wanted.baseAddress,
                        UInt32(clamping: wanted.count),
                        { context, progress in
                            guard let context, let progress = progress?.assumingMemoryBound(to: Progress.self) else {
                                return -1
                            }
                            return progress.pointee.add(SensorSample(current: context)) ? 0 : -1
                        }, progress)
                }
            }
        }
        return (count, ipmi_monitoring_ctx_errnum(context), progress)
    }

    /// The strings are lent to the library for the time of the call.
    private func withConfiguration<Result>(
        _ body: (UnsafePointer<CChar>?, UnsafeMutablePointer<ipmi_monitoring_ipmi_config>) -> Result
    ) -> Result {
        var configuration = ipmi_monitoring_ipmi_config()
        configuration.workaround_flags = workaroundFlags
        switch target.transport {
        case .openIPMI(let device):
            configuration.driver_type = Int32(bitPattern: IPMI_MONITORING_DRIVER_TYPE_OPENIPMI.rawValue)
            return device.withCString { device in
                configuration.driver_device = UnsafeMutablePointer(mutating: device)
                return body(nil, &configuration)
            }
        case .lan(let session):
            configuration.driver_type = -1
            configuration.protocol_version = Int32(bitPattern: IPMI_MONITORING_PROTOCOL_VERSION_2_0.rawValue)
            configuration.privilege_level = Int32(session.privilege.ipmiNumber) - 2
            configuration.authentication_type = -1
            configuration.cipher_suite_id = Int32(clamping: session.cipherSuite)
            configuration.session_timeout_len = Int32(clamping: target.sessionTimeout.cMilliseconds)
            configuration.retransmission_timeout_len = Int32(clamping: target.retransmissionTimeout.cMilliseconds)
            return session.host.withCString { host in
                LANSession.withCString(session.username) { username in
                    LANSession.withCString(session.password) { password in
                        LANSession.withBytes(session.key) { key, length in
                            configuration.username = username.map { UnsafeMutablePointer(mutating: $0) }
                            configuration.password = password.map { UnsafeMutablePointer(mutating: $0) }
                            configuration.k_g = key.map { UnsafeMutablePointer(mutating: $0) }
                            configuration.k_g_len = length
                            return body(host, &configuration)
                        }
                    }
                }
            }
        }
    }
}

/// The library's process-wide start, once (ipmi_monitoring_init in ipmi_monitoring.h).
enum IPMIMonitoring {
    private static let initialised: Bool = {
        var number: Int32 = 0
        return ipmi_monitoring_init(0, &number) == 0
    }()

    static func start() throws(BMCError) {
        guard initialised else {
            throw BMCError(.configuration, "libipmimonitoring cannot be initialised: check its installation.")
        }
    }
}

extension SensorSample {
    /// Copies the sensor that the library's iterator stands at.
    fileprivate init(current context: ipmi_monitoring_ctx_t) {
        recordID = Int(ipmi_monitoring_sensor_read_record_id(context))
        sensorNumber = Int(ipmi_monitoring_sensor_read_sensor_number(context))
        name = ipmi_monitoring_sensor_read_sensor_name(context).map { String(cString: $0) } ?? ""
        state = Int(ipmi_monitoring_sensor_read_sensor_state(context))
        unit = Int(ipmi_monitoring_sensor_read_sensor_units(context))
        bitmask = Int(ipmi_monitoring_sensor_read_sensor_bitmask(context))
        value = SensorSample.value(context)
        words = []
        if let strings = ipmi_monitoring_sensor_read_sensor_bitmask_strings(context) {
            // NULL-terminated; a bit mask has 16 bits.
            for index in 0..<16 {
                guard let word = strings[index] else { break }
                words.append(String(cString: word))
            }
        }
    }

    private static func value(_ context: ipmi_monitoring_ctx_t) -> Double? {
        guard let pointer = ipmi_monitoring_sensor_read_sensor_reading(context) else { return nil }
        switch UInt32(bitPattern: ipmi_monitoring_sensor_read_sensor_reading_type(context)) {
        case IPMI_MONITORING_SENSOR_READING_TYPE_DOUBLE.rawValue: return pointer.loadUnaligned(as: Double.self)
        case IPMI_MONITORING_SENSOR_READING_TYPE_UNSIGNED_INTEGER32.rawValue:
            return Double(pointer.loadUnaligned(as: UInt32.self))
        case IPMI_MONITORING_SENSOR_READING_TYPE_UNSIGNED_INTEGER8_BOOL.rawValue:
            return Double(pointer.loadUnaligned(as: UInt8.self))
        default: return nil
        }
    }
}
