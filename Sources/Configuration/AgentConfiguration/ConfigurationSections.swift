import HealthModel

extension Configuration.BMC {
    init(_ reader: inout ConfigurationReader) {
        workaroundFlags = reader.value(BMCKeys.workaroundFlags)
        pollInterval = reader.value(BMCKeys.pollInterval)
        sessionTimeout = reader.value(BMCKeys.sessionTimeout)
        retransmissionTimeout = reader.value(BMCKeys.retransmissionTimeout)
        deadline = reader.value(BMCKeys.deadline)
        sdrCacheDirectory = reader.value(BMCKeys.sdrCacheDirectory)
        requestsPerMinute = reader.value(BMCKeys.requestsPerMinute)
        isRequired = reader.value(BMCKeys.isRequired)
        let driver = reader.value(BMCKeys.driver)
        connection = Configuration.Connection(driver, &reader)
        reader.require(
            retransmissionTimeout < sessionTimeout, [BMCKeys.retransmissionTimeout.path, BMCKeys.sessionTimeout.path],
            "`retransmission_timeout` must be shorter than `session_timeout`.")
        reader.require(
            sessionTimeout < deadline, [BMCKeys.sessionTimeout.path, BMCKeys.deadline.path],
            "`session_timeout` must be shorter than `deadline`.")
        let allowed =
            (driver == .lan ? BMCKeys.lanWorkarounds : BMCKeys.inBandWorkarounds) + BMCKeys.sensorWorkarounds
        for flag in workaroundFlags where !allowed.contains(flag) {
            reader.require(
                false, [BMCKeys.workaroundFlags.path, BMCKeys.driver.path],
                "The workaround \"\(flag)\" does not apply to driver \"\(driver.rawValue)\": remove it.")
        }
    }
}

extension Configuration.Connection {
    fileprivate init(_ driver: BMCKeys.Driver, _ reader: inout ConfigurationReader) {
        let device = reader.value(BMCKeys.device)
        let address = reader.value(BMCKeys.address)
        let lan = Configuration.LAN(
            address: address ?? "", username: reader.value(BMCKeys.username),
            passwordFile: reader.value(BMCKeys.passwordFile), keyFile: reader.value(BMCKeys.keyFile),
            cipherSuite: reader.value(BMCKeys.cipherSuite), privilege: reader.value(BMCKeys.privilege),
            guid: reader.value(BMCKeys.guid)?.lowercased(), systemUUID: reader.value(BMCKeys.systemUUID))
        switch driver {
        case .openipmi:
            self = .openipmi(device: device)
            Configuration.Connection.refuseLANKeys(&reader)
        case .lan:
            self = .lan(lan)
            reader.require(
                address != nil, [BMCKeys.address.path, BMCKeys.driver.path],
                "Driver \"lan\" needs the `address` of the BMC: add it below [bmc].")
            reader.require(
                lan.username == nil || lan.passwordFile != nil, [BMCKeys.username.path, BMCKeys.passwordFile.path],
                "A `username` needs a `password_file`: add it below [bmc].")
            reader.require(
                !reader.isSet(BMCKeys.device), [BMCKeys.device.path, BMCKeys.driver.path],
                "`device` does not apply to driver \"lan\": remove it, or set driver = \"openipmi\".")
        }
    }

    private static func refuseLANKeys(_ reader: inout ConfigurationReader) {
        let set = [
            (reader.isSet(BMCKeys.address), BMCKeys.address.path),
            (reader.isSet(BMCKeys.guid), BMCKeys.guid.path),
            (reader.isSet(BMCKeys.systemUUID), BMCKeys.systemUUID.path),
            (reader.isSet(BMCKeys.username), BMCKeys.username.path),
            (reader.isSet(BMCKeys.passwordFile), BMCKeys.passwordFile.path),
            (reader.isSet(BMCKeys.keyFile), BMCKeys.keyFile.path),
            (reader.isSet(BMCKeys.cipherSuite), BMCKeys.cipherSuite.path),
            (reader.isSet(BMCKeys.privilege), BMCKeys.privilege.path),
        ]
        for (isSet, path) in set where isSet {
            reader.require(
                false, [path, BMCKeys.driver.path],
                "`\(path[1])` does not apply to driver \"openipmi\": remove it, or set driver = \"lan\".")
        }
    }
}

extension Configuration.Policy {
    init(_ reader: inout ConfigurationReader) {
        mode = reader.value(PolicyKeys.mode)
        confirmReadings = reader.value(PolicyKeys.confirmReadings)
        confirmWindow = reader.value(PolicyKeys.confirmWindow)
        readingTimeToLive = reader.value(PolicyKeys.readingTimeToLive)
        longestReadingTimeToLive = reader.value(PolicyKeys.longestReadingTimeToLive)
        recoveryReadings = reader.value(PolicyKeys.recoveryReadings)
        moveInterval = reader.value(PolicyKeys.moveInterval)
        recoveryDwell = reader.value(PolicyKeys.recoveryDwell)
        movesPerDay = reader.value(PolicyKeys.movesPerDay)
        scoreMargin = reader.value(PolicyKeys.scoreMargin)
        recoveryDwellLimit = reader.value(PolicyKeys.recoveryDwellLimit)
        recovery = reader.value(PolicyKeys.recovery)
        environmentPlan = reader.value(PolicyKeys.environmentPlan)
        environmentDelay = reader.value(PolicyKeys.environmentDelay)
        linkDebounce = reader.value(PolicyKeys.linkDebounce)
        restartsAfterCrash = reader.value(PolicyKeys.restartAfterCrash)
        groups = reader.value(PolicyKeys.groups).compactMap(PartGroup.init)
        acknowledged = Set(reader.value(PolicyKeys.acknowledge).compactMap(Configuration.Weakness.init(rawValue:)))
        reader.require(
            confirmReadings <= confirmWindow, [PolicyKeys.confirmReadings.path, PolicyKeys.confirmWindow.path],
            "`confirm_readings` must not be larger than `confirm_window`.")
        reader.require(
            readingTimeToLive <= longestReadingTimeToLive,
            [PolicyKeys.readingTimeToLive.path, PolicyKeys.longestReadingTimeToLive.path],
            "`reading_time_to_live` must not be longer than `longest_reading_time_to_live`.")
        reader.require(
            recoveryDwell <= recoveryDwellLimit, [PolicyKeys.recoveryDwellLimit.path, PolicyKeys.recoveryDwell.path],
            "`recovery_dwell` must not be longer than `recovery_dwell_limit`.")
        refuseAUselessGate(&reader)
    }

    private func refuseAUselessGate(_ reader: inout ConfigurationReader) {
        reader.require(
            scoreMargin > 0 || acknowledged.contains(.noMargin), [PolicyKeys.scoreMargin.path],
            "`score_margin` = 0 moves a service to a node that is no better, and back: use 1 or more, or set"
                + " acknowledge = [\"no-margin\"].")
        // A failing part takes 50 points, and no peer has more than 100.
        reader.require(
            scoreMargin <= 50 || acknowledged.contains(.wideMargin), [PolicyKeys.scoreMargin.path],
            "`score_margin` above 50 keeps a service on a node with a failing part: use 50 or less, or set"
                + " acknowledge = [\"wide-margin\"].")
        reader.require(
            movesPerDay != nil || acknowledged.contains(.noBudget), [PolicyKeys.movesPerDay.path],
            "`moves_per_day` = \"unlimited\" lets a fault that comes and goes move a service all day: use a number, or"
                + " set acknowledge = [\"no-budget\"].")
        reader.require(
            moveInterval >= .seconds(60) || acknowledged.contains(.noBudget), [PolicyKeys.moveInterval.path],
            "`move_interval` below a minute moves a service again before it has come up: use \"1m\" or more, or set"
                + " acknowledge = [\"no-budget\"].")
        reader.require(
            confirmReadings > 1 || acknowledged.contains(.noConfirmation), [PolicyKeys.confirmReadings.path],
            "`confirm_readings` = 1 moves a service for one wrong reading: use 2 or more, or set"
                + " acknowledge = [\"no-confirmation\"].")
    }
}

extension Configuration.Cluster {
    init(_ reader: inout ConfigurationReader) {
        heartbeatInterval = reader.value(ClusterKeys.heartbeatInterval)
        peerTimeToLive = reader.value(ClusterKeys.peerTimeToLive)
        watchInterval = reader.value(ClusterKeys.watchInterval)
        vacateDeadline = reader.value(ClusterKeys.vacateDeadline)
        callDeadline = reader.value(ClusterKeys.callDeadline)
        fenceTimeout = reader.value(ClusterKeys.fenceTimeout)
        intentSettle = reader.value(ClusterKeys.intentSettle)
        pacemakerDirectory = reader.value(ClusterKeys.pacemakerDirectory)
        reader.require(
            peerTimeToLive > heartbeatInterval * 2,
            [ClusterKeys.peerTimeToLive.path, ClusterKeys.heartbeatInterval.path],
            "`peer_time_to_live` must be longer than two `heartbeat_interval`s, or one lost heartbeat makes the peer"
                + " unknown.")
        reader.require(
            watchInterval < vacateDeadline, [ClusterKeys.watchInterval.path, ClusterKeys.vacateDeadline.path],
            "`watch_interval` must be shorter than `vacate_deadline`.")
        reader.require(
            callDeadline <= vacateDeadline, [ClusterKeys.callDeadline.path, ClusterKeys.vacateDeadline.path],
            "`call_deadline` must not be longer than `vacate_deadline`.")
        reader.require(
            intentSettle < peerTimeToLive, [ClusterKeys.intentSettle.path, ClusterKeys.peerTimeToLive.path],
            "`intent_settle` must be shorter than `peer_time_to_live`.")
    }
}

extension Configuration.Paths {
    init(_ reader: inout ConfigurationReader) {
        stateDirectory = reader.value(PathKeys.stateDirectory)
        historyMebibytes = reader.value(PathKeys.historyMebibytes)
        reader.require(
            historyMebibytes == 0 || historyMebibytes >= 16, [PathKeys.historyMebibytes.path],
            "`history_mebibytes` is 0, which records nothing, or at least 16.")
        probeSocket = reader.value(PathKeys.probeSocket)
        apiSocket = reader.value(PathKeys.apiSocket)
        reader.require(
            Self.readOnlySocket(beside: apiSocket).utf8.count <= 107, [PathKeys.apiSocket.path],
            "`api_socket` can have at most 104 bytes, because the read-only socket adds .ro to it.")
        actuatorSocket = reader.value(PathKeys.actuatorSocket)
        let sockets = [
            (PathKeys.probeSocket.path, probeSocket), (PathKeys.apiSocket.path, apiSocket),
            (PathKeys.actuatorSocket.path, actuatorSocket),
        ]
        for (index, second) in sockets.enumerated() {
            for first in sockets[..<index] {
                reader.require(
                    first.1 != second.1, [second.0, first.0],
                    "`\(first.0[1])` and `\(second.0[1])` must be different paths.")
            }
        }
    }
}

extension Configuration.Access {
    init(_ reader: inout ConfigurationReader) {
        agentUser = reader.value(AccessKeys.agentUser)
        bmcUser = reader.value(AccessKeys.bmcUser)
        diskUser = reader.value(AccessKeys.diskUser)
        hostUser = reader.value(AccessKeys.hostUser)
        kernelUser = reader.value(AccessKeys.kernelUser)
        extensionUser = reader.value(AccessKeys.extensionUser)
        adminGroup = reader.value(AccessKeys.adminGroup)
        reader.require(
            ![agentUser, bmcUser, diskUser, hostUser, kernelUser].contains(extensionUser),
            [AccessKeys.extensionUser.path],
            "`extension_user` must be a user of its own: third-party programs run as it.")
    }
}

extension Configuration {
    func checkAcrossSections(_ reader: inout ConfigurationReader) {
        let silences = [
            (cluster.peerTimeToLive, ClusterKeys.peerTimeToLive.path),
            (policy.readingTimeToLive, PolicyKeys.readingTimeToLive.path),
        ]
        for (silence, path) in silences {
            reader.require(
                silence <= .seconds(900) || policy.acknowledged.contains(.longSilence), [path],
                "`\(path[1])` above 15 minutes moves a service to a node that nobody has watched for that long: use less,"
                    + " or set acknowledge = [\"long-silence\"] in [policy].")
        }
        reader.require(
            policy.readingTimeToLive > bmc.pollInterval
                || policy.readingTimeToLive >= .seconds(45) && bmc.pollInterval <= .seconds(60),
            [PolicyKeys.readingTimeToLive.path, BMCKeys.pollInterval.path],
            "`reading_time_to_live` in [policy] must be longer than `poll_interval` in [bmc], or every reading is stale"
                + " before the next one comes.")
        reader.require(
            policy.readingTimeToLive > bmc.deadline, [PolicyKeys.readingTimeToLive.path, BMCKeys.deadline.path],
            "`reading_time_to_live` in [policy] must be longer than `deadline` in [bmc], or a slow pass is stale when it"
                + " ends.")
        let slow = [
            (senses.disk.interval, SenseKeys.diskInterval.path),
            (senses.memory.interval, SenseKeys.memoryInterval.path),
            (senses.extensions.schedule.interval, SenseKeys.extensionsInterval.path),
        ]
        for (interval, path) in slow {
            reader.require(
                interval <= policy.longestReadingTimeToLive, [path, PolicyKeys.longestReadingTimeToLive.path],
                "`interval` in [\(path[0])] must not be longer than `longest_reading_time_to_live` in [policy], or the"
                    + " probe is stale between its readings.")
        }
    }
}
