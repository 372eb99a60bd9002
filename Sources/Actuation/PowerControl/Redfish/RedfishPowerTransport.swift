internal import Curl
internal import HealthModel
internal import RedfishClient

/// Redfish over HTTPS. Each session is a new connection.
final class RedfishPowerTransport: PowerTransport {
    private let service: RedfishService
    private let device: String
    private let checksChassis: Bool
    private let requests: RequestPace
    private let connect: (TLSTrust) throws(TransferError) -> any HTTPSender
    private var system: String?
    /// Remembered so that rejected Basic logins do not add up to a lockout.
    private var needsSession: Bool = false

    init(
        target: BMCTarget, options: RedfishOptions, clock: any PowerClock = SystemPowerClock(),
        connect: @escaping (TLSTrust) throws(TransferError) -> any HTTPSender = HTTPClient.init
    ) {
        requests = RequestPace(clock: clock)
        self.connect = connect
        service = options.service(target)
        device = target.address
        checksChassis = options.checksChassis
        system = options.system
    }

    var pace: RequestPace? { requests }

    func openSession(budget: Duration) throws(PowerError) -> any PowerSession {
        do throws(RedfishError) {
            let connection: RedfishConnection = try RedfishConnection(
                service, needsSession: needsSession,
                connect: { trust throws(TransferError) in TimedSender(sender: try connect(trust), pace: requests) },
                timeout: { [requests] in requests.nextTimeout() ?? budget })
            defer { needsSession = connection.needsSession }
            let path: String = if let system { system } else { try connection.onlySystem() }
            system = path
            return try RedfishPowerSession(
                connection, pace: requests, path: path, device: device, checksChassis: checksChassis)
        } catch {
            throw PowerError(redfish: error, device: device)
        }
    }
}

/// Tells `pace` how long each answer took.
private struct TimedSender: HTTPSender {
    let sender: any HTTPSender
    let pace: RequestPace

    func send(_ request: HTTPClient.Request, timeout: Duration) throws(TransferError) -> HTTPClient.Response {
        try pace.time { () throws(TransferError) in try sender.send(request, timeout: timeout) }
    }
}

extension PowerError {
    init(redfish error: RedfishError, device: String) {
        let code: Code =
            switch error {
            case .transfer(let failure):
                switch failure.kind {
                case .configuration: .badConfiguration
                case .unknownHost, .connection: .unreachable
                case .timeout: .timeout
                case .untrustedCertificate: .untrustedCertificate
                case .keyMismatch: .tlsKeyChanged
                case .oversized: .bmcError
                }
            case .status(401, _): .passwordRejected
            case .status(403, _): .privilegeInsufficient
            case .status(429, _), .status(503, _): .busy
            case .status(404, _): .notFound
            case .foreignLink, .severalSystems: .badConfiguration
            case .status, .invalid: .bmcError
            }
        self.init(code, device: device, detail: error.description)
        transport = .redfish
    }
}
