internal import AgentAPI
internal import AgentConfiguration
internal import HealthModel

/// Doctor on a server without a cluster: would a hardware fault be noticed, and would anybody hear of it?
enum StandaloneCheck {
    /// - Parameter status: nil if the daemon does not answer.
    static func diagnoses(_ status: StatusDocument?, _ configuration: Configuration?, path: String, hasPeers: Bool)
        -> [Check]
    {
        var found: [Check] = []
        if hasPeers {
            found.append(
                Check(
                    .fail, .cluster, "",
                    "This server is in a cluster, but is configured as standalone, so it is never evacuated.",
                    run: ["forewarn setup --standalone --undo"]))
        }
        if let configuration {
            found += HostCheck.notification(configuration, path: path, missing: .fail)
            if !configuration.channels.contains(where: { $0.kind == .heartbeat }) {
                let text: String =
                    "No heartbeat is configured, so nobody notices if the whole server stops. Add a [[channel]] of type heartbeat."
                found.append(Check(.warn, .heartbeat, "", text, run: ["editor \(path.shellWord)"]))
            }
        } else {
            found.append(Check(.warn, .agent, path, "\(path) cannot be used.", run: ["forewarnd check-config"]))
        }
        guard let status, status.standalone == true else {
            let text: String =
                status == nil
                ? "forewarnd does not answer, so the hardware is not monitored."
                : "forewarnd has not loaded node.standalone."
            return found + [Check(.fail, .agent, "", text, run: ["systemctl restart forewarnd"])]
        }
        let hardware: [Alarm] = FaultResponse(status).alarms
        found +=
            status.alarmDetails.filter { !hardware.contains($0) }.map(Check.init) + HostCheck.unmonitored(status)
        found += status.openProblems.filter { $0.severity > .advisory }.map {
            Check(.warn, .hardware, $0.title, "\($0.summary). \($0.advice)")
        }
        let probes: [String] = status.assessment.senses.filter { $0.freshness == .fresh }.map(\.probe)
        found.append(
            status.health == .unknown
                ? Check(.fail, .probes, "", "The health of this server is unknown.", run: ["forewarn status"])
                : Check(.ok, .probes, "", "These probes report: \(probes.listed)."))
        return found + channels(status, configured: configuration?.channels.map(\.name))
    }

    private static func channels(_ status: StatusDocument, configured: [String]?) -> [Check] {
        let found: [Check] = HostCheck.delivery(status, broken: .fail)
        guard found.isEmpty, configured != [] else { return found }
        let running: [String] = status.notifications?.channels.map(\.name) ?? []
        guard status.notifications?.monitorRunning == true, running == configured ?? running else {
            return [
                Check(
                    .fail, .notification, "", "forewarn-monitor has not reported the configured channels.",
                    run: ["systemctl restart forewarn-monitor"])
            ]
        }
        return [
            Check(
                .ok, .notification, "",
                "No delivery is failing on \(running.listed). To prove them, run forewarn notify test.")
        ]
    }
}
