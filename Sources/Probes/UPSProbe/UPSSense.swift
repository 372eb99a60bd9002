internal import HealthModel
internal import LinuxAccess
package import ProbeRuntime

/// Reads the UPSes that feed this node with NUT's client, which refuses stale data.
package actor UPSSense: Sense {
    private static let deadline: Duration = .seconds(5)

    package nonisolated let name: String = UPSState.probe
    package nonisolated let source: String = "upsc"
    package nonisolated let limits: SenseLimits
    private let devices: [String]
    private let interval: Duration
    private var feeds: UPSFeeds

    package init(devices: [String], interval: Duration, minimumRuntime: Duration) {
        self.devices = devices
        self.interval = interval
        feeds = UPSFeeds(minimumRuntime: minimumRuntime)
        limits = SenseLimits(shortest: interval, longest: interval + Self.deadline, deadline: Self.deadline * 2)
    }

    package func read(_ request: SenseRequest) async -> SenseResult {
        let answers: [String: UPSFeeds.Answer] = await withTaskGroup(of: (String, UPSFeeds.Answer).self) { group in
            for device in devices { group.addTask { (device, await Self.query(device)) } }
            var answers: [String: UPSFeeds.Answer] = [:]
            for await (device, answer) in group { answers[device] = answer }
            return answers
        }
        return SenseResult(
            readings: feeds.measurements(answers, at: MonotonicClock.now()).map { .measurement($0) }, sweep: true,
            next: interval,
            nextWithin: interval + Self.deadline)
    }

    package nonisolated func wakes() -> AsyncStream<SenseWake> { AsyncStream { $0.finish() } }

    private static func query(_ device: String) async -> UPSFeeds.Answer {
        let (end, complaint): (ChildEnd, String) = await ChildProcess.runWithComplaint(
            "/bin/upsc", [device], deadline: deadline, outputLimit: 1 << 18)
        return switch end {
        case .exited(code: 0, let output):
            UPSStatus(output).map { .status($0) } ?? .failure("upsc \(device) shows neither OL nor OB in ups.status.")
        case .notStarted: .failure("/bin/upsc cannot be started; install nut-client (nut on SUSE).")
        case .silent: .failure("upsc \(device) got no answer from the NUT server.")
        case .exited, .signalled, .overlong: .failure("upsc \(device) failed: \(complaint)")
        }
    }
}
