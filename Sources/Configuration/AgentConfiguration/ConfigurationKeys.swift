internal import HealthModel

/// Every key there is. Reader, documentation and the search for the nearest name all go by this table.
package enum ConfigurationKeys {
    /// In the order of the documentation.
    package static let all: [KeyDescription] =
        NodeKeys.all + BMCKeys.all + SenseKeys.all + PolicyKeys.all + ClusterKeys.all + PathKeys.all + AccessKeys.all
        + MonitorKeys.all + NotifyKeys.all

    static let sections: [String] = [
        "node", "bmc", "disk", "sensors", "nic", "memory", "system", "extensions", "raid", "redfish", "ups", "policy",
        "cluster", "paths",
        "access", "monitor", "notify",
    ]
}

enum NodeKeys {
    static let name = Key<String?>.optionalText(
        "node", "name", absent: "asked from the cluster", .name, "Node name in the cluster.")
    static let standalone: Key<Bool> = .boolean(
        "node", "standalone", false, "The server has no cluster: monitor and notify only.")
    static let platform: Key<Platform> = .choice(
        "node", "platform", .pacemaker,
        "What moves the workload. Kubernetes and Slurm imply `standalone`, and need every GPU and InfiniBand port.")

    static let all = [name.description, standalone.description, platform.description]
}

enum BMCKeys {
    enum Driver: String, Sendable, CaseIterable {
        case lan
        case openipmi
    }

    /// FreeIPMI's names of the workarounds that make sense for a driver (ipmi-sensors(8), WORKAROUNDS).
    static let lanWorkarounds = [
        "authcap", "intel20", "supermicro20", "sun20", "opensesspriv", "integritycheckvalue", "nochecksumcheck",
    ]
    static let inBandWorkarounds = ["assumeio", "spinpoll"]
    /// Of the sensors, whatever the way to them.
    static let sensorWorkarounds = [
        "discretereading", "ignorescanningdisabled", "assumebmcowner", "assumemaxsdrrecordcount",
    ]

    static let driver = Key<Driver>.choice(
        "bmc", "driver", .openipmi, "IPMI over the network, or the kernel's device.")
    static let address = Key<String?>.optionalText(
        "bmc", "address", absent: "required with driver \"lan\"", .networkAddress,
        "The BMC's address.")
    static let guid = Key<String?>.optionalText(
        "bmc", "guid", absent: "any", .guid,
        "The only BMC to accept: the identity in `forewarn bmc status`, up to the first slash.")
    static let systemUUID: Key<String?> = .optionalText(
        "bmc", "system_uuid", absent: "none", .uuid, "The one server on which the BMC may have another UUID.")
    static let device = Key<String>.text(
        "bmc", "device", "/dev/ipmi0", .absolutePath, "The OpenIPMI device.")
    static let username = Key<String?>.optionalText(
        "bmc", "username", absent: "none", .name, "BMC user.")
    static let passwordFile = Key<String?>.optionalText(
        "bmc", "password_file", absent: "required with `username`", .absolutePath,
        "Holds its password.")
    private static let unsigned =
        "the packets of cipher suites 1, 6 and 15 carry no signature, so anyone on the network could impersonate the"
        + " BMC; use 17, or 3 where the BMC is old"
    static let cipherSuite = Key<Int>.oneOf(
        "bmc", "cipher_suite", 17, [2, 3, 7, 8, 11, 12, 16, 17],
        refusals: [
            0:
                "cipher suite 0 has no authentication, so anyone on the network could impersonate the BMC; use 17, or 3"
                + " where the BMC is old",
            1: unsigned, 6: unsigned, 15: unsigned,
        ],
        "17 is HMAC-SHA256 with AES; 3 is HMAC-SHA1 with AES.")
    static let privilege = Key<Configuration.Privilege>.choice(
        "bmc", "privilege", .user,
        "Session privilege; \"user\" is enough.")
    static let workaroundFlags = Key<[String]>.words(
        "bmc", "workaround_flags", [], among: lanWorkarounds + inBandWorkarounds + sensorWorkarounds,
        "FreeIPMI workarounds. The first seven need driver \"lan\", the next two \"openipmi\".")
    static let keyFile = Key<String?>.optionalText(
        "bmc", "k_g_file", absent: "none", .absolutePath,
        "Holds the BMC key K_g.")
    static let pollInterval = Key<Duration>.duration(
        "bmc", "poll_interval", .seconds(60), .seconds(1)...(.seconds(600)),
        "Maximum time between two readings of any sensor. The default is 10s if `reading_time_to_live` is below 45s.")
    static let requestsPerMinute = Key<Int>.integer(
        "bmc", "requests_per_minute", 6000, 60...60_000,
        "Request budget; excess requests wait."
    )
    static let sessionTimeout = Key<Duration>.duration(
        "bmc", "session_timeout", .seconds(5), .milliseconds(100)...(.seconds(60)),
        "Silence that ends a session.")
    static let retransmissionTimeout = Key<Duration>.duration(
        "bmc", "retransmission_timeout", .milliseconds(500), .milliseconds(50)...(.seconds(10)),
        "Time before a request is repeated.")
    static let deadline = Key<Duration>.duration(
        "bmc", "deadline", .seconds(20), .seconds(1)...(.seconds(120)), "Timeout of one poll.")
    static let sdrCacheDirectory = Key<String>.text(
        "bmc", "sdr_cache_directory", "/var/lib/forewarn-probe", .absolutePath,
        "Cached sensor descriptions.")
    static let isRequired = Key<Bool>.boolean(
        "bmc", "required", true, "Health is unknown without a fresh BMC report.")

    static let all = [
        driver.description, address.description, guid.description, systemUUID.description, device.description,
        username.description,
        passwordFile.description,
        cipherSuite.description, privilege.description, workaroundFlags.description, keyFile.description,
        pollInterval.description, sessionTimeout.description, retransmissionTimeout.description, deadline.description,
        sdrCacheDirectory.description, requestsPerMinute.description, isRequired.description,
    ]
}

enum PolicyKeys {
    static let mode = Key<Configuration.Mode>.choice(
        "policy", "mode", .shadow,
        "\"shadow\" only records decisions, \"act\" also moves resources."
    )
    static let confirmReadings = Key<Int>.integer(
        "policy", "confirm_readings", 2, 1...10, "Readings that must agree.")
    static let confirmWindow = Key<Int>.integer("policy", "confirm_window", 3, 1...20, "Recent readings considered.")
    static let readingTimeToLive = Key<Duration>.duration(
        "policy", "reading_time_to_live", .seconds(45), .seconds(2)...(.seconds(3600)),
        "Age at which readings are stale and health is unknown.")
    static let longestReadingTimeToLive = Key<Duration>.duration(
        "policy", "longest_reading_time_to_live", .seconds(3600), .seconds(2)...(.seconds(172_800)),
        "Longest validity that a probe may claim.")
    static let recoveryReadings = Key<Int>.integer(
        "policy", "recovery_readings", 3, 1...20, "Consecutive good readings that end a finding.")
    static let moveInterval = Key<Duration>.duration(
        "policy", "move_interval", .seconds(1800), .seconds(1)...(.seconds(604_800)),
        "Minimum time between planned moves, unless the fault is urgent. It starts again after a reboot.")
    static let recoveryDwell = Key<Duration>.duration(
        "policy", "recovery_dwell", .seconds(600), .seconds(1)...(.seconds(604_800)),
        "Healthy time before a node is a target for a fault that is not urgent. Further evacuations within seven days multiply it by 3, 6, 12 and 36."
    )
    static let recoveryDwellLimit = Key<Duration>.duration(
        "policy", "recovery_dwell_limit", .seconds(21_600), .seconds(1)...(.seconds(604_800)),
        "The longest that `recovery_dwell` grows to.")
    static let recovery = Key<Configuration.Recovery>.choice(
        "policy", "recovery", .dwell,
        "With \"latched\", only `forewarn clear NODE` ends an evacuation.")
    static let movesPerDay = Key<Int?>.limit(
        "policy", "moves_per_day", 2, 1...24,
        "Maximum planned moves in 24 hours, for every two nodes. Urgent faults get three more.")
    static let scoreMargin = Key<Int>.integer(
        "policy", "score_margin", 10, 0...100,
        "Points by which the peer must be better. A peer that is not red counts as at least 60.")
    static let environmentPlan = Key<Configuration.EnvironmentPlan>.choice(
        "policy", "environment_plan", .stay,
        "When both nodes are hot or without mains, \"consolidate\" runs everything on one and powers the other off until that ends. It also stops the workload before the UPS is empty. Set it on both; an extension alone cannot trigger it."
    )
    static let environmentDelay: Key<Duration> = .duration(
        "policy", "environment_delay", .seconds(120), .seconds(5)...(.seconds(3600)),
        "How long heat or a mains failure must last before a consolidation, and be over before it is undone.")
    static let linkDebounce: Key<Duration> = .duration(
        "policy", "link_debounce", .seconds(4), .seconds(1)...(.seconds(30)),
        "How long a service link must be down before a move, while the peer's works.")
    static let restartAfterCrash: Key<Bool> = .boolean(
        "policy", "restart_after_crash", false,
        "Power a crashed peer on again, at most once a day, if its BMC's event log shows no hardware fault.")
    static let groups = Key<[String]>.names(
        "policy", "groups", [], .group,
        "Redundant parts and how many are needed. Arrays, bonds, rings and redundancy sensors are detected.")
    static let acknowledge = Key<[String]>.words(
        "policy", "acknowledge", [], among: Configuration.Weakness.allCases.map(\.rawValue),
        "Unsafe settings to allow explicitly."
    )

    static let all = [
        mode.description, confirmReadings.description, confirmWindow.description, readingTimeToLive.description,
        longestReadingTimeToLive.description,
        recoveryReadings.description, moveInterval.description, recoveryDwell.description, movesPerDay.description,
        scoreMargin.description, recoveryDwellLimit.description, recovery.description, environmentPlan.description,
        environmentDelay.description, linkDebounce.description, restartAfterCrash.description,
        groups.description, acknowledge.description,
    ]
}

enum ClusterKeys {
    static let heartbeatInterval = Key<Duration>.duration(
        "cluster", "heartbeat_interval", .seconds(15), .seconds(1)...(.seconds(300)),
        "Time between heartbeats; each adds a cluster log line.")
    static let peerTimeToLive = Key<Duration>.duration(
        "cluster", "peer_time_to_live", .seconds(45), .seconds(3)...(.seconds(3600)),
        "Silence after which the peer is unknown.")
    static let watchInterval = Key<Duration>.duration(
        "cluster", "watch_interval", .seconds(1), .milliseconds(200)...(.seconds(60)),
        "Cluster polling interval during an operation.")
    static let vacateDeadline = Key<Duration>.duration(
        "cluster", "vacate_deadline", .seconds(120), .seconds(5)...(.seconds(7200)),
        "Time allowed to empty a node.")
    static let callDeadline = Key<Duration>.duration(
        "cluster", "call_deadline", .seconds(10), .seconds(1)...(.seconds(120)),
        "Timeout of one Pacemaker command.")
    static let fenceTimeout = Key<Duration>.duration(
        "cluster", "fence_timeout", .seconds(60), .seconds(5)...(.seconds(600)),
        "Timeout for powering the peer off.")
    static let intentSettle = Key<Duration>.duration(
        "cluster", "intent_settle", .milliseconds(300), .milliseconds(100)...(.seconds(10)),
        "Time an announced move waits for the peer's announcement.")
    static let pacemakerDirectory = Key<String>.text(
        "cluster", "pacemaker_bin", "/usr/sbin", .absolutePath, "Directory of Pacemaker's commands.")

    static let all = [
        heartbeatInterval.description, peerTimeToLive.description, watchInterval.description,
        vacateDeadline.description, callDeadline.description, fenceTimeout.description, intentSettle.description,
        pacemakerDirectory.description,
    ]
}

enum PathKeys {
    static let stateDirectory = Key<String>.text(
        "paths", "state_directory", "/var/lib/forewarn", .absolutePath, "Decision state and journal.")
    static let historyMebibytes = Key<Int>.integer(
        "paths", "history_mebibytes", 64, 0...1024,
        "Space for `forewarn replay`: 0 (off), or at least 16.")
    static let probeSocket = Key<String>.text(
        "paths", "probe_socket", "/run/forewarn/probe.sock", .socketPath, "Receives probe reports.")
    static let apiSocket = Key<String>.text(
        "paths", "api_socket", "/run/forewarn/api.sock", .socketPath,
        "The API. Appending `.ro` gives the read-only socket.")
    static let actuatorSocket = Key<String>.text(
        "paths", "actuator_socket", "/run/forewarn-actuator/actuator.sock", .socketPath,
        "Receives the daemon's cluster requests.")

    static let all = [
        stateDirectory.description, historyMebibytes.description, probeSocket.description, apiSocket.description,
        actuatorSocket.description,
    ]
}

enum AccessKeys {
    static let agentUser = Key<String>.text(
        "access", "agent_user", "forewarn", .name, "May use the actuator.")
    static let bmcUser = Key<String>.text(
        "access", "bmc_user", "forewarn-probe", .name, "May report the BMC."
    )
    static let diskUser = Key<String>.text(
        "access", "disk_user", "forewarn-disk", .name,
        "May report drives and arrays.")
    static let hostUser = Key<String>.text(
        "access", "host_user", "forewarn-host", .name,
        "May report sensors, links, memory and system.")
    static let kernelUser: Key<String> = .text(
        "access", "kernel_user", "forewarn-kernel", .name, "May report errors from the kernel log.")
    static let extensionUser = Key<String>.text(
        "access", "extension_user", "forewarn-extensions", .name,
        "May report `x-` probes; must differ from the others.")
    static let adminGroup = Key<String>.text(
        "access", "admin_group", "forewarn-admin", .name,
        "May send commands, like root. After changing it, run `adduser forewarn GROUP`.")

    static let all = [
        agentUser.description, bmcUser.description, diskUser.description, hostUser.description,
        kernelUser.description, extensionUser.description, adminGroup.description,
    ]
}
