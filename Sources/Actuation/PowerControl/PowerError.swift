internal import HealthModel

/// Why power control could not do, or could not confirm, what was asked.
package struct PowerError: Error, Hashable, Sendable {
    /// A stable word for the cause.
    package struct Code: RawRepresentable, Hashable, Sendable {
        package let rawValue: String

        package init(rawValue: String) {
            self.rawValue = rawValue
        }

        /// The BMC does not know the user, or the user may not log in.
        package static let usernameRejected = Code(rawValue: "username-rejected")
        /// The password is wrong.
        package static let passwordRejected = Code(rawValue: "password-rejected")
        /// The BMC did not answer the exchange that proves the password; some do so when it is wrong.
        package static let passwordUnverified = Code(rawValue: "password-unverified")
        /// The key K_g is wrong or missing.
        package static let keyRejected = Code(rawValue: "key-rejected")
        /// The user may not have, or does not have, the privilege that is needed.
        package static let privilegeInsufficient = Code(rawValue: "privilege-insufficient")
        /// The BMC does not take the cipher suite.
        package static let cipherRejected = Code(rawValue: "cipher-rejected")
        /// Another BMC answers than the one that was enrolled.
        package static let anotherBMC = Code(rawValue: "another-bmc")
        /// The BMC is that of the machine on which this runs.
        package static let ownMachine = Code(rawValue: "own-machine")
        /// The BMC is starting and has no GUID yet, so it may be that of this machine.
        package static let mayBeOwnMachine: Code = Code(rawValue: "may-be-own-machine")
        /// The BMC does not know yet, or no longer, who it is.
        package static let identityUnproven = Code(rawValue: "identity-unproven")
        /// The BMC reads off, and has done so for a running node.
        package static let disproved: Code = Code(rawValue: "disproved")
        /// The BMC speaks no IPMI 2.0 over LAN.
        package static let protocolUnavailable = Code(rawValue: "protocol-unavailable")
        /// The HTTPS connection failed.
        package static let unreachable: Code = Code(rawValue: "unreachable")
        /// HTTP 404: a wrong path, or a BMC that is still starting.
        package static let notFound: Code = Code(rawValue: "not-found")
        package static let untrustedCertificate: Code = Code(rawValue: "untrusted-certificate")
        package static let tlsKeyChanged: Code = Code(rawValue: "tls-key-changed")
        /// The BMC rejected a power command, possibly because the power is already in that state.
        package static let commandRejected: Code = Code(rawValue: "command-rejected")
        /// No answer in time.
        package static let timeout = Code(rawValue: "timeout")
        /// The BMC says that it is busy, or has no session left.
        package static let busy = Code(rawValue: "busy")
        /// The BMC refuses new sessions and does not say why in words that FreeIPMI passes on.
        package static let sessionRefused = Code(rawValue: "session-refused")
        /// The BMC answered a command with an error, or with nonsense.
        package static let bmcError = Code(rawValue: "bmc-error")
        /// What was configured cannot be used.
        package static let badConfiguration = Code(rawValue: "bad-configuration")
        /// This computer could not do it (memory, network).
        package static let system = Code(rawValue: "system")
        /// The process was told to end.
        package static let interrupted = Code(rawValue: "interrupted")
        /// The peer has returned after a network outage, so it is not powered off.
        package static let withdrawn: Code = Code(rawValue: "withdrawn")
        /// The BMC answered until the deadline, but the power never was as asked.
        package static let notConfirmed = Code(rawValue: "not-confirmed")
    }

    package let code: Code
    /// Which BMC.
    package let device: String
    /// What the BMC or the library said, or what was read last; never a secret.
    package let detail: String
    /// The BMC has started and is not busy, but ignored or rejected Get System GUID.
    var withholdsGUID: Bool = false
    /// Selects the remedy in the message.
    var transport: TransportKind = .ipmi

    package init(_ code: Code, device: String, detail: String = "") {
        self.code = code
        self.device = device
        self.detail = detail
    }

    /// The deadline came although the BMC answered.
    init(wanted: ChassisPowerState, lastRead: ChassisPowerState?, reason: String? = nil, device: String) {
        let read: String = lastRead.map { "it last read \($0.rawValue)" } ?? "it was never read"
        let detail: String = "wanted \(wanted.rawValue), \(read)" + (reason.map { ": \($0)" } ?? "")
        self.init(.notConfirmed, device: device, detail: detail)
    }

    /// Whether the same may succeed when tried again a moment later. Never true for a refused user or password: trying
    /// again can lock the account.
    package var isTransient: Bool {
        switch code {
        case .timeout, .busy, .sessionRefused, .passwordUnverified, .bmcError, .system, .identityUnproven,
            .mayBeOwnMachine, .unreachable, .commandRejected:
            true
        default: false
        }
    }
}

// MARK: - Text

extension PowerError: CustomStringConvertible {
    /// One sentence: what failed, where, what to do.
    package var description: String {
        let said = detail.isEmpty ? "" : " (\(detail))"
        let bmc = "The BMC \(device)"
        return switch code {
        case .passwordRejected where transport == .redfish:
            "\(bmc) does not accept the user name or password\(said); check both, and that the account is not locked."
        case .privilegeInsufficient where transport == .redfish:
            "\(bmc) denies this user access\(said); give the account the Operator role, and check the BMC's licence."
        case .timeout where transport == .redfish:
            "\(bmc) gave no answer in time\(said); check its address and network, or raise login_timeout."
        case .busy where transport == .redfish:
            "\(bmc) is busy or starting\(said); try again, close other sessions, or restart the BMC."
        case .notFound:
            "\(bmc) has no such resource\(said); check systems_uri and redfish_uri, or wait until it has started."
        case .unreachable:
            "\(bmc) cannot be reached over HTTPS\(said); check ip, ipport and that Redfish is enabled."
        case .untrustedCertificate:
            "\(bmc) has an untrusted TLS certificate\(said); pin its key with forewarn bmc enrol"
                + " (without ssl_secure), or set ssl_ca_file."
        case .tlsKeyChanged:
            "\(bmc) does not have the pinned TLS key\(said); check the cable and the address. If its certificate was"
                + " replaced, run forewarn bmc enrol NODE --replace."
        case .commandRejected:
            "\(bmc) rejected the power command\(said); the node's power state is not confirmed: check the BMC's event log."
        case .usernameRejected:
            "\(bmc) does not accept the user name\(said); check username, and that this user may log in over LAN."
        case .passwordRejected:
            "\(bmc) does not accept the password\(said); check password, password_file or password_script."
        case .passwordUnverified:
            "\(bmc) did not confirm the password in time\(said); it is overloaded, or the password is wrong."
        case .keyRejected:
            "\(bmc) does not accept the key K_g\(said); set kg or hexadecimal_kg to the BMC's key, or leave it out."
        case .privilegeInsufficient:
            "\(bmc) does not give this user the privilege that is needed\(said); power control needs operator:"
                + " check privlvl and the user's limit, or try workaround_flags=opensesspriv."
        case .cipherRejected:
            "\(bmc) does not support the cipher suite\(said); try cipher=3, or enable the suite in the BMC."
        case .anotherBMC:
            "\(bmc) is not the one that was enrolled\(said); it was given no command, and the power state is not"
                + " confirmed: check the cable and the address, and enrol it again if the board was replaced."
        case .ownMachine:
            "\(bmc) belongs to this machine\(said), which would switch itself off; it was given no command: check the cables of"
                + " the BMCs, and ip of the fence devices; if that is intended, enrol the BMC, or give its host name (uname -n) as plug."
        case .mayBeOwnMachine:
            "\(bmc) is starting and reports no GUID, so it may belong to this machine; it was given no command:"
                + " wait until it has started, or set bmc_identity=\(detail) if it never has a GUID."
        case .identityUnproven:
            "\(bmc) does not prove that it is the one that was enrolled\(said); it was given no command, and the power"
                + " state is not confirmed: wait until it has started, and enrol it again if the board was replaced."
        case .disproved:
            "\(bmc) reports \"off\", which is not believed\(said); it confirms no fencing until it reports \"on\":"
                + " check that the address is this node's BMC, and restart the BMC (forewarn bmc reset on that node)."
        case .protocolUnavailable:
            "\(bmc) offers no IPMI 2.0 over LAN\(said); enable it in the BMC's network settings."
        case .timeout:
            "\(bmc) gave no answer in time\(said); check its address, its network cable and UDP port 623."
        case .busy:
            "\(bmc) is busy or has no free session\(said); close other IPMI sessions or restart the BMC."
        case .sessionRefused:
            "\(bmc) refuses to open a session\(said); it has no free session, or does not support the cipher suite:"
                + " close other IPMI sessions, or try cipher=3."
        case .bmcError:
            "\(bmc) answered with an error\(said); check its event log, or restart it."
        case .badConfiguration:
            "\(bmc) cannot be used as configured\(said); check ip, ipport and the other options."
        case .system:
            "\(bmc) could not be contacted\(said); check this computer's memory and network."
        case .interrupted:
            "The agent was interrupted\(said); the power state at the BMC \(device) is not confirmed."
        case .withdrawn:
            "\(bmc) was given no command: its node has just returned to the cluster, so the fencing is withdrawn."
                + " Pacemaker repeats it if it is still needed."
        case .notConfirmed:
            "\(bmc) answered, but did not reach the requested power state\(said);"
                + " the power state is not confirmed: inspect the machine."
        default:
            "\(bmc) failed: \(code.rawValue)\(said)."
        }
    }
}
