package import HealthModel
internal import TerminalText

/// `forewarn check`: a status in the format of the Monitoring Plugins guidelines, for Nagios and Icinga.
package struct CheckResult: Equatable, Sendable {
    package enum State: Int32, Sendable {
        case ok, warning, critical, unknown

        fileprivate var label: String { ["OK", "WARNING", "CRITICAL", "UNKNOWN"][Int(rawValue)] }
    }

    package enum Scope: Sendable {
        case status
        /// The status, with sensor readings.
        case sensors
        case hardware
    }

    package let state: State
    /// The summary with its performance data, then one line per further problem, and what would not work.
    package let lines: [String]

    /// Prints the result and returns the exit code. Errors go to standard output too, where the monitoring system reads them.
    package static func run(socket: String, scope: Scope, timeout: Duration? = nil) async -> Int32 {
        let late: CheckResult = CheckResult(APIError(.unreachable, "forewarnd did not answer within the timeout."))
        let result: CheckResult = await withTaskGroup { group in
            group.addTask { await query(APIClient(socket: socket), scope) }
            if let timeout {
                group.addTask {
                    try? await Task.sleep(for: timeout)
                    return late
                }
            }
            defer { group.cancelAll() }
            return await group.next() ?? late
        }
        let output: ResultOutput = ResultOutput()
        result.lines.forEach(output.line)
        return min(output.end(result.state.rawValue, program: "forewarn"), State.unknown.rawValue)
    }

    private static func query(_ client: APIClient, _ scope: Scope) async -> CheckResult {
        do throws(APIError) {
            if scope == .hardware { return CheckResult(try await client.verdict()) }
            return CheckResult(try await client.status(), sensors: scope == .sensors ? try await client.sensors() : nil)
        } catch {
            return CheckResult(error)
        }
    }

    /// Whoever runs this check is notified by it, and needs no channel.
    private static func problems(_ status: StatusDocument) -> [StatusMessage] {
        StatusMessage.all(in: status, Protection(status)).filter {
            $0.level > .note && $0.text != StatusMessage.noChannel
        }
    }

    package init(_ error: APIError) {
        state = .unknown
        lines = ["FOREWARN UNKNOWN - \(Self.text(error.message))"]
    }

    /// For node-problem-detector, which reads 1 as a problem and any higher code as unknown.
    package init(_ verdict: NodeVerdict) {
        lines = [verdict.summary.withoutControls]
        state =
            switch verdict.state {
            case .healthy, .degraded: .ok
            case .evacuate, .recovering: .warning
            case .unknown: .unknown
            }
    }

    package init(_ status: StatusDocument, sensors: SensorsDocument? = nil) {
        let protection: Protection = Protection(status)
        let problems: [StatusMessage] = Self.problems(status)
        // Unknown health is UNKNOWN, unless something else is critical.
        var known: StatusDocument = status
        if known.health == .unknown { known.health = .green }
        let worst: StatusMessage.Level? = Self.problems(known).first?.level
        let pending: Protection.Reason? = protection.reasons.first { $0.isPending == true }
        state =
            if status.health == .red || worst == .critical {
                .critical
            } else if status.health == .unknown || pending != nil {
                .unknown
            } else {
                status.health == .yellow || worst == .warning ? .warning : .ok
            }
        var data: [String] = [
            "score=\(status.score.map(String.init) ?? "U");;;0;100", "findings=\(status.assessment.findings.count);;;0",
            "alarms=\(status.alarms.count);;;0",
        ]
        if let outlook = protection.outlook {
            data += [
                ("protected", protection.isProtected), ("crash_recovery", outlook.crashRecovery == .ready),
                ("evacuation", outlook.evacuation == .ready),
            ].map { "\($0)=\($1 ? 1 : 0);;;0;1" }
        }
        data += Self.performanceData(sensors?.components ?? [])
        let wait: String? = state == .unknown && status.health != .unknown ? pending?.message : nil
        let summary: String =
            wait ?? problems.first?.text ?? "\(status.node) is \(status.health.rawValue). \(protection.headline)"
        lines =
            ["FOREWARN \(state.label) - \(Self.text(summary)) | \(data.joined(separator: " "))"]
            + problems.dropFirst(wait == nil ? 1 : 0).map { "\($0.level.label): \(Self.text($0.text))" }
            + (protection.state == .notProtected ? [protection.outlook?.line].compactMap(\.self) : [])
    }

    /// A bar would start the performance data.
    private static func text(_ text: String) -> String {
        String(text.withoutControls.map { $0.utf8.contains(0x7C) ? "/" : $0 })
    }

    private static func performanceData(_ entries: [SensorsDocument.Entry]) -> [String] {
        var uses: [String: Int] = [:]
        return entries.flatMap { entry in
            entry.values.filter { $0.name == "input" || $0.thresholds != nil || $0.unit == .celsius }.map { value in
                let name: String = text(entry.name + (value.name == "input" ? "" : " \(value.name)"))
                var label: String = String(name.unicodeScalars.map { $0 == "'" || $0 == "=" ? "_" : Character($0) })
                uses[label, default: 0] += 1
                if let count = uses[label], count > 1 { label += " #\(count)" }
                let limits: SensorThresholds? = value.thresholds
                return "'\(label)'=\(entry.fresh ? SensorsText.number(value.value) : "U");"
                    + "\(range(limits?.lowerNonCritical, limits?.upperNonCritical));"
                    + range(limits?.lowerCritical, limits?.upperCritical)
            }
        }
    }

    /// The range of good values; `~` is negative infinity.
    private static func range(_ low: Double?, _ high: Double?) -> String {
        guard low != nil || high != nil else { return "" }
        return "\(low.map(SensorsText.number) ?? "~"):\(high.map(SensorsText.number) ?? "")"
    }
}
