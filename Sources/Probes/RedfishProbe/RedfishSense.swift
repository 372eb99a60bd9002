internal import Curl
internal import HealthModel
internal import LinuxAccess
package import ProbeRuntime
internal import RedfishClient

/// Reports the drives, volumes and controllers that the node's BMC lists over Redfish.
package struct RedfishSense: Sense {
    package let name: String = "redfish"
    package var source: String { service.origin }

    private let service: RedfishService
    private let system: String?
    private let interval: Duration
    private let deadline: Duration

    /// Without `pin` and `caFile`, the system's authorities verify the BMC.
    package init(
        host: String, port: UInt16, username: String, passwordFile: String, pin: String?, caFile: String?,
        system: String?, interval: Duration, deadline: Duration
    ) throws {
        service = RedfishService(
            host: host, port: port, username: username, password: try SecretFile.read(passwordFile),
            trust: pin.map(TLSTrust.pinnedKey) ?? caFile.map(TLSTrust.caFile) ?? .system)
        self.system = system
        self.interval = interval
        self.deadline = deadline
    }

    package var limits: SenseLimits {
        SenseLimits(shortest: interval, longest: validity, deadline: deadline + .seconds(5))
    }

    /// A report outlasts one failed pass, such as during a BMC restart.
    private var validity: Duration { interval * 2 + deadline }

    package func read(_ request: SenseRequest) async -> SenseResult {
        var result: SenseResult = SenseResult(readings: [], sweep: true, next: interval, nextWithin: validity)
        do {
            let parts: [Measurement] = try fetch()
            result.readings = parts.map { .measurement(Self.reported($0, among: parts)) }
        } catch {
            let message: String =
                "Cannot read storage from the BMC at \(source) (\(error)); check [redfish] in the configuration."
            result.outcome = ProbeOutcome(
                status: .failed, code: "request-failed", message: Printable.clean(message, limit: 512))
        }
        return result
    }

    package func wakes() -> AsyncStream<SenseWake> { AsyncStream { $0.finish() } }

    private func fetch() throws(RedfishError) -> [Measurement] {
        let end: MonotonicInstant = MonotonicClock.now().advanced(by: deadline)
        let connection: RedfishConnection = try RedfishConnection(service) {
            Task.isCancelled ? .zero : MonotonicClock.now().age(at: end)
        }
        defer { connection.close() }
        let path: String = if let system { system } else { try connection.onlySystem() }
        let parts: [Measurement] = try StorageWalk.parts(of: path, over: connection)
        guard parts.contains(where: { $0.condition == .answered }) else {
            throw .invalid("it reports no storage health; it may be starting, or need a licence")
        }
        return parts
    }

    /// Maps health to the RAID rules, so that a fault which the volume survives does not evacuate the node. A controller
    /// may be critical merely because one of its drives is.
    private static func reported(_ part: Measurement, among parts: [Measurement]) -> Measurement {
        var part: Measurement = part
        part.states = Set(
            part.states.map { state -> StateName in
                switch (part.component.kind, state) {
                case (.drive, .reportedCritical): .raidDriveFailed
                case (.array, .reportedCritical): .arrayFailed
                case (.array, .reportedWarning): .arrayDegraded
                case (.storageController, .reportedCritical):
                    parts.contains { $0.component.kind != .storageController && $0.states.contains { $0 != .working } }
                        ? .reportedWarning : .deviceFailed
                default: state
                }
            }
        ).sorted()
        return part
    }
}
