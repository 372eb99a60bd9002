internal import Curl
internal import LinuxAccess
internal import RedfishClient

/// The options of a fence device that apply only to Redfish.
package struct RedfishOptions: Sendable {
    /// Longest user name and password, in bytes.
    static let longestCredential: Int = 256

    var trust: TLSTrust
    let root: String
    /// nil for the service's only system.
    package let system: String?
    let checksChassis: Bool
    /// `ssl_secure` was set explicitly, so enrolment does not fall back to an unverified key.
    private let requiresAuthority: Bool

    init(_ values: FenceValues) throws(FenceUsageError) {
        for name in ["redfish_uri", "systems_uri", "ssl_ca_file"] where values.text(name)?.hasPrefix("/") == false {
            throw FenceUsageError("\(name) must be a path that starts with /.")
        }
        root = values.text("redfish_uri") ?? RedfishService.standardRoot
        system = values.text("systems_uri")
        checksChassis = try values.flag("chassis_check") ?? true
        requiresAuthority = try values.flag("ssl_secure") ?? false
        let isInsecure: Bool = try values.flag("ssl_insecure") ?? false
        switch (values.text("tls_pin"), values.text("ssl_ca_file")) {
        case (let pin?, nil):
            guard TLSTrust.isPin(pin) else {
                throw FenceUsageError("tls_pin must be sha256// and 44 Base64 characters; forewarn bmc enrol sets it.")
            }
            trust = .pinnedKey(pin)
        case (nil, let file?): trust = .caFile(file)
        case (nil, nil): trust = isInsecure ? .insecure : .system
        default: throw FenceUsageError("Give only one of tls_pin and ssl_ca_file.")
        }
    }

    package var pinnedKey: String? { if case .pinnedKey(let key) = trust { key } else { nil } }

    package var trustDescription: String {
        switch trust {
        case .system: "TLS verified by the system's authorities"
        case .caFile(let file): "TLS verified by \(file)"
        case .pinnedKey: "TLS key pinned"
        case .insecure: "TLS NOT verified (forewarn bmc enrol pins the key)"
        }
    }

    /// Throws if the CA file cannot be read.
    func validate() throws(FenceUsageError) {
        guard case .caFile(let file) = trust else { return }
        do { _ = try TextFile.read(file, limit: 16 << 20) } catch { throw FenceUsageError("ssl_ca_file: \(error)") }
    }

    func service(_ target: BMCTarget) -> RedfishService {
        RedfishService(
            host: target.host, port: target.port, username: target.username, password: target.password, trust: trust,
            root: root)
    }

    /// The trust to enrol: the key that the BMC presents now, unless an authority vouches for it or a key is pinned.
    func trustToEnrol(_ target: BMCTarget, replaces: Bool, timeout: Duration) throws(PowerError) -> TLSTrust {
        let url: String = service(target).origin + root
        do throws(TransferError) {
            switch trust {
            case .caFile: return trust
            case .pinnedKey: if !replaces { return trust }
            case .insecure: break
            case .system:
                if requiresAuthority, !replaces { return trust }
                do throws(TransferError) {
                    _ = try HTTPClient().send(HTTPClient.Request("GET", url), timeout: timeout)
                    return trust
                } catch {
                    guard [.untrustedCertificate, .configuration].contains(error.kind) else { throw error }
                }
            }
            return .pinnedKey(try HTTPClient.serverKey(of: url, timeout: timeout))
        } catch {
            throw PowerError(redfish: .transfer(error), device: target.address)
        }
    }
}
