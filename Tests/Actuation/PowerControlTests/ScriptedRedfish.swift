import Curl
import HealthModel
import LinuxAccess

@testable import PowerControl

/// A Redfish service behind the real transport, on a clock that moves only during a request or a sleep.
final class ScriptedRedfish: HTTPSender, PowerClock {
    static let system: String = "/redfish/v1/Systems/1"
    private static let chassis: String = "/redfish/v1/Chassis/1"

    var latency: Duration
    /// From an accepted ForceOff to the loss of power.
    var cutTakes: Duration = .zero
    /// The requests, counted from 1, that get 503.
    var isBusy: (Int) -> Bool = { _ in false }
    /// From this time on, no request is answered.
    var silentFrom: Duration?
    /// Reported instead of the true state during that time. Commands are judged by it.
    var stale: (state: String, during: Range<Duration>)?
    var needsSession: Bool = false
    /// Fence options besides the login.
    var options: [String: String] = ["systems_uri": system]

    private(set) var elapsed: Duration = .zero
    /// Method and last path component of each request.
    private(set) var requests: [String] = []
    /// When each 503 was sent.
    private(set) var busyAt: [Duration] = []
    private var offAt: Duration?

    init(latency: Double, isOn: Bool) {
        self.latency = .seconds(latency)
        offAt = isOn ? nil : .zero
    }

    var isOff: Bool { offAt.map { $0 <= elapsed } ?? false }

    /// The controller that the agent builds for an enrolled device with these options.
    func controller() throws -> PowerController {
        let values: FenceValues = FenceValues(FenceInput(options: options))
        let password: Secret = Array("secret".utf8).withUnsafeBytes { Secret(bytes: $0) }
        let transport: RedfishPowerTransport = RedfishPowerTransport(
            target: BMCTarget(host: "bmc.test", username: "fence", password: password),
            options: try RedfishOptions(values), clock: self, connect: { _ in self })
        let pin: BMCPin = BMCPin(systemGUID: Array(1...16), manufacturer: 0, product: 0, device: 0)
        return PowerController(
            device: "bmc.test", transport: IdentityLock(pin, transport, device: "bmc.test"), clock: self,
            timing: try values.timing(.redfish))
    }

    /// Whether the action has ended before the agent's hard deadline, with time left to report.
    func isWithinLimit(of action: String) -> Bool {
        let device: [String: String] = options.merging(["transport": "redfish"]) { $1 }
        return elapsed <= FenceDevice.timeLimit(ofAction: action, options: device) - .seconds(3)
    }

    var isInterrupted: Bool { false }

    func now() -> MonotonicInstant { MonotonicInstant(nanoseconds: 1_000).advanced(by: elapsed) }

    func sleep(until instant: MonotonicInstant) { elapsed += now().age(at: instant) }

    func send(_ request: HTTPClient.Request, timeout: Duration) throws(TransferError) -> HTTPClient.Response {
        let path: String = "/" + request.url.split(separator: "/").dropFirst(2).joined(separator: "/")
        requests.append("\(request.method) \(path.split(separator: "/").dropFirst(2).first ?? "root")")
        guard latency <= timeout, silentFrom.map({ elapsed < $0 }) ?? true else {
            elapsed += max(timeout, .milliseconds(1))
            throw TransferError(.timeout, "timed out")
        }
        // The answer is as old as it can be.
        defer { elapsed += latency }
        if isBusy(requests.count) {
            busyAt.append(elapsed)
            return response(503)
        }
        if path.hasSuffix("/Sessions") { return response(201, #"{"@odata.id":"\#(path)/1"}"#) }
        if needsSession, request.credentials != nil { return response(401) }
        switch request.method {
        case "GET": return response(200, resource(path))
        case "POST": return response(reset(String(decoding: request.body ?? [], as: UTF8.self)))
        default: return response(204)
        }
    }

    private var reported: String {
        if let stale, stale.during.contains(elapsed) { return stale.state }
        return isOff ? "Off" : "On"
    }

    private func reset(_ body: String) -> Int {
        guard body.contains("ForceOff") else {
            offAt = nil
            return 204
        }
        guard reported != "Off" else { return 409 }
        offAt = offAt ?? elapsed + latency + cutTakes
        return 204
    }

    private func resource(_ path: String) -> String {
        switch path {
        case Self.system:
            """
            {"UUID":"01020304-0506-0708-090a-0b0c0d0e0f10","PowerState":"\(reported)",
             "Actions":{"#ComputerSystem.Reset":{"target":"\(Self.system)/Actions/Reset"}},
             "Links":{"Chassis":[{"@odata.id":"\(Self.chassis)"}]}}
            """
        case Self.chassis:
            #"{"PowerState":"\#(reported)","Links":{"ComputerSystems":[{"@odata.id":"\#(Self.system)"}]}}"#
        case "/redfish/v1": #"{"Systems":{"@odata.id":"/redfish/v1/Systems"}}"#
        default: #"{"Members":[{"@odata.id":"\#(Self.system)"}]}"#
        }
    }

    private func response(_ status: Int, _ body: String = "{}") -> HTTPClient.Response {
        HTTPClient.Response(status: status, headers: ["x-auth-token": "token"], body: Array(body.utf8))
    }
}
