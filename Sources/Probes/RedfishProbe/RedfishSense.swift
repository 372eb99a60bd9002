internal import Curl
internal import HealthModel
package import LinuxAccess
package import ProbeRuntime
internal import RedfishClient
internal import Synchronization

/// Reports the drives, volumes, controllers and cache batteries that the node's BMC lists over Redfish.
package final class RedfishSense: Sense {
    package let name: String = "redfish"
    package var source: String { service.origin }

    private let service: RedfishService
    private let system: String?
    /// The server that the system must be; nil for any.
    private let machine: SystemUUID?
    private let interval: Duration
    private let deadline: Duration
    private let known: Mutex<KnownParts>
    private let nextStart: Mutex<Int> = Mutex(0)

    /// Without `pin` and `caFile`, the system's authorities verify the BMC.
    package init(
        host: String, port: UInt16, username: String, passwordFile: String, pin: String?, caFile: String?,
        system: String?, interval: Duration, deadline: Duration, stateDirectory: String? = nil,
        machine: SystemUUID? = nil
    ) throws {
        service = RedfishService(
            host: host, port: port, username: username, password: try SecretFile.read(passwordFile),
            trust: pin.map(TLSTrust.pinnedKey) ?? caFile.map(TLSTrust.caFile) ?? .system)
        known = Mutex(KnownParts(directory: stateDirectory))
        (self.system, self.machine) = (system, machine)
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
            result.readings = try await fetch().map(Reading.measurement)
        } catch {
            let message: String =
                "Cannot read storage from the BMC at \(source) (\(error)); check [redfish] in the configuration."
            result.outcome = ProbeOutcome(
                status: .failed, code: "request-failed", message: Printable.clean(message, limit: 512))
        }
        return result
    }

    package func wakes() -> AsyncStream<SenseWake> { AsyncStream { $0.finish() } }

    private func fetch() async throws(RedfishError) -> [Measurement] {
        let requests: StorageRequests = try StorageRequests(service, deadline: deadline)
        defer { requests.close() }
        let path: String = if let system { system } else { try await requests.onlySystem() }
        let walk: StorageWalk = try await StorageWalk(
            system: path, of: machine, start: nextStart.withLock { $0 }, requests: requests)
        nextStart.withLock { $0 = walk.nextStart }
        let parts: [StoragePart] = StoragePart.merged(walk.subsystems.flatMap(\.parts))
        guard parts.contains(where: { $0.kind != .battery && $0.measurement.condition == .answered }) else {
            throw .invalid(walk.problems.first ?? "it reports no storage health; it may be starting, or need a licence")
        }
        return known.withLock { $0.measurements(of: parts, in: walk) } + [Self.coverage(walk.problems)]
    }

    /// Names what was not read. A `partial` outcome would make the node's health unknown and so block evacuations to it.
    /// It is in every report, because the daemon misses a component that it has seen once.
    private static func coverage(_ problems: [String]) -> Measurement {
        let listing: Component = Component(kind: .storageController, id: "redfish/storage", name: "BMC storage listing")
        guard let first = problems.first else { return Measurement(component: listing, states: [.working]) }
        let more: String = problems.count > 1 ? ", and \(problems.count - 1) more" : ""
        return Measurement(
            component: listing, condition: .garbled,
            message: "Some storage was not read (\(Printable.clean(first, limit: 360))\(more)); check it in the BMC.")
    }
}
