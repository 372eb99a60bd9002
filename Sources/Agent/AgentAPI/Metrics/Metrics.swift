internal import HealthModel

/// The answer to `GET /metrics`, from what the daemon already knows. docs/reference/metrics.md lists the names.
package struct Metrics {
    package static let contentType: String = "text/plain; version=0.0.4; charset=utf-8"

    private var out: Exposition

    package var text: String { out.text }

    package init(status: StatusDocument, sensors: SensorsDocument) {
        out = Exposition(node: status.node, cluster: status.cluster.name)
        addNode(status)
        addProblems(status)
        if let notifications: NotificationsDocument = status.notifications { add(notifications) }
        if status.standalone != true {
            addCluster(status)
            addGates(status)
        }
        for probe in status.assessment.senses { add(probe, sensors) }
        for component in sensors.components { add(component) }
    }

    private mutating func addNode(_ status: StatusDocument) {
        out.add(
            "info", "Version and mode of the agent.", ["version": AgentVersion.text, "mode": status.mode.rawValue], 1)
        if let server: Part = status.server { out.add("server_info", "Model and service tag.", Self.labels(server), 1) }
        out.add("score", "Hardware health from 0 to 100.", [:], status.score.map(Double.init))
        out.add("hold", "An operator has put the node on hold.", if: status.hold != nil)
        for health in NodeHealth.allCases {
            out.add("health", "Hardware health of the node.", ["state": health.rawValue], if: status.health == health)
        }
        for level in Rung.allCases {
            out.add("escalation", "Escalation level in force.", ["level": level.rawValue], if: status.rung == level)
        }
        let protection: Protection = Protection(status)
        for state in [Protection.State.protected, .monitoringOnly, .notProtected, .standalone] {
            out.add("protection", "Readiness for failover.", ["state": state.rawValue], if: protection.state == state)
        }
        out.add(
            "protection_faults",
            "Obstacles to failover, other than maintenance, the wait after a repair and rate limits.",
            [:],
            // The agent's own waits are short. The first crash check can be held up for as long as Pacemaker is busy.
            Double(
                protection.reasons.count { !$0.isPlanned && ($0.isPending != true || $0.code != .readiness) }))
        guard let outlook = protection.outlook else { return }
        out.add("crash_recovery_ready", "Services would fail over after a crash.", if: outlook.crashRecovery == .ready)
        out.add("evacuation_ready", "An unhealthy node would be evacuated.", if: outlook.evacuation == .ready)
    }

    private mutating func addProblems(_ status: StatusDocument) {
        for finding in status.assessment.findings {
            let labels: Exposition.Labels = [
                "id": finding.id, "rule": finding.rule, "component": finding.component, "kind": finding.kind.rawValue,
                "severity": finding.severity.rawValue, "confidence": finding.confidence.rawValue,
            ]
            out.add("finding", "An active finding.", labels, 1)
        }
        for problem in status.openProblems where problem.severity > .advisory {
            let labels: Exposition.Labels = [
                "id": problem.id, "component": problem.component, "rule": problem.rule,
                "severity": problem.severity.rawValue,
            ]
            out.add(
                "problem", "A faulty part, until it is known to be good.", labels + Self.labels(problem.part ?? Part()),
                1)
        }
        for alarm in status.alarmDetails {
            out.add(
                "alarm", "An active alarm.",
                ["code": alarm.code.rawValue, "subject": alarm.subject, "severity": alarm.severity.rawValue], 1)
        }
        out.add("findings", "Number of active findings.", [:], Double(status.assessment.findings.count))
        out.add("alarms", "Number of active alarms.", [:], Double(status.alarmDetails.count))
    }

    private static func labels(_ part: Part) -> Exposition.Labels {
        ["location": part.location ?? "", "model": part.product ?? "", "serial": part.serial ?? ""]
    }

    private mutating func add(_ notifications: NotificationsDocument) {
        out.add("notification_channels", "Configured channels.", [:], Double(notifications.channels.count))
        out.add("notifications_muted", "An operator has muted notifications.", if: notifications.mute != nil)
        for channel in notifications.channels {
            let labels: Exposition.Labels = ["channel": channel.name]
            out.add(
                "notification_channel_up", "The channel delivers.", labels,
                if: channel.error == nil && notifications.monitorRunning != false)
            out.add("notification_failures", "Consecutive failed deliveries.", labels, Double(channel.failures))
            out.add("notification_queue_length", "Notifications that wait.", labels, Double(channel.queued))
        }
    }

    private mutating func addCluster(_ status: StatusDocument) {
        out.add("cluster_reachable", "Pacemaker answers.", if: status.cluster.reachable)
        for peer in status.peer {
            if peer.isAwaited != true {
                out.add("peer_up", "The peer's agent is reporting.", ["peer": peer.node], if: peer.freshness == .fresh)
            }
            out.add("peer_unhealthy", "The peer reports that it is red.", ["peer": peer.node], if: peer.health == .red)
            out.add(
                "fencing_ready", "The target could be fenced now.", ["target": peer.node],
                if: status.fencingProblem(of: peer.node) == nil)
        }
        for test in status.fencingTests ?? [] {
            out.add(
                "fencing_test_age_seconds", "Time since the last fencing test.", ["target": test.target],
                Double(test.ageMilliseconds) / 1000)
        }
        guard status.cluster.reachable else { return }
        out.add("cluster_quorate", "The cluster has quorum.", if: status.cluster.quorate)
        let local: Set<String> = Set(status.workload(on: status.node))
        for resource in status.cluster.resources where resource.workload {
            out.add(
                "resource_active", "The resource runs on this node.", ["resource": resource.id],
                if: local.contains(resource.id))
        }
    }

    private mutating func addGates(_ status: StatusDocument) {
        for answer in status.decision.gate + (status.readiness?[status.node] ?? []) {
            out.add(
                "gate_answer", "Safety check before a move: 1 yes, 0 no, -1 unknown.", ["gate": answer.name],
                answer.verdict == .yes ? 1 : answer.verdict == .no ? 0 : -1)
        }
    }

    private mutating func add(_ probe: SenseDocument, _ sensors: SensorsDocument) {
        let labels: Exposition.Labels = ["probe": probe.probe]
        out.add(
            "probe_up", "The probe reports on time.", labels, if: [.fresh, .nothingToSay].contains(probe.freshness))
        out.add("probe_error", "The probe reports that it failed.", labels, if: probe.freshness == .failed)
        out.add(
            "probe_age_seconds", "Age of the newest report.", labels, probe.ageMilliseconds.map { Double($0) / 1000 })
        out.add(
            "probe_unread_components", "Components without a fresh reading.", labels,
            Double(sensors.components.count { !$0.fresh && $0.probe == probe.probe }))
    }

    private mutating func add(_ entry: SensorsDocument.Entry) {
        let component: Exposition.Labels = [
            "component": entry.name, "id": entry.id, "kind": entry.kind.rawValue, "probe": entry.probe,
        ]
        out.add("component_health", "Verdict on a component.", component + ["verdict": entry.verdict], 1)
        if let part: Part = entry.part {
            out.add(
                "component_info", "The physical part.",
                component + Self.labels(part) + ["firmware": part.firmware ?? ""], 1)
        }
        guard entry.fresh else { return }
        for state in entry.states {
            out.add("component_state", "A state that the component reports.", component + ["state": state], 1)
        }
        for value in entry.values {
            let labels: Exposition.Labels = component + ["quantity": value.name]
            let (unit, convert): (String, (Double) -> Double) = Metrics.baseUnit(value.unit)
            let name: String = value.kind == .counter ? "device_\(unit)_total" : "reading_\(unit)"
            out.add(name, "Newest reading of a component.", labels, convert(value.value))
            // These fall when sectors are rewritten. Their counter series remains for existing queries.
            if [QuantityName.pendingSectors, .offlineUncorrectable].contains(QuantityName(value.name)) {
                out.add("reading_value", "Newest reading of a component.", labels, value.value)
            }
            guard let limits: SensorThresholds = value.thresholds else { continue }
            let levels: KeyValuePairs<String, Double?> = [
                "lower-emergency": limits.lowerNonRecoverable, "lower-critical": limits.lowerCritical,
                "lower-warning": limits.lowerNonCritical, "upper-warning": limits.upperNonCritical,
                "upper-critical": limits.upperCritical, "upper-emergency": limits.upperNonRecoverable,
            ]
            for case (let level, let limit?) in levels {
                out.add("threshold_\(unit)", "Threshold of a reading.", labels + ["level": level], convert(limit))
            }
        }
    }

    private static func baseUnit(_ unit: QuantityUnit) -> (String, (Double) -> Double) {
        switch unit {
        case .percent: ("ratio", { $0 / 100 })
        case .hours: ("seconds", { $0 * 3600 })
        case .megabitsPerSecond: ("bytes_per_second", { $0 * 125_000 })
        case .count, .none: ("value", { $0 })
        case .celsius, .volts, .amperes, .watts, .rpm, .seconds, .bytes, .dBm: (unit.rawValue.lowercased(), { $0 })
        }
    }
}
