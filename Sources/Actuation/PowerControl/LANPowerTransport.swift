internal import CFreeIPMI
internal import HealthModel
internal import LinuxAccess

/// IPMI 2.0 over LAN (RMCP+), through libfreeipmi.
package final class LANPowerTransport: PowerTransport {
    private var target: BMCTarget
    /// What the BMC is called in sentences.
    private let device: String
    private var isLookedUp = false
    /// The BMC has taken the login in this run.
    private var hasOpened = false
    private let note: (String) -> Void
    /// Why the BMC refuses sessions. Asked once more where that may pass or was not told, and no oftener: the question can take up
    /// a session of the BMC for a while.
    private var refusal: PowerError?
    private var refusalsAsked = 0

    private let retransmission: Duration
    /// While nothing is known of the BMC, and for one that takes longer than `retransmission` for each answer: FreeIPMI drops
    /// every answer but that to its newest question, so that one that is asked again too soon is never heard.
    private static let patientRetransmission = Duration.seconds(1)
    /// One quick answer shows that only lost packets keep others away, and then a question is better repeated soon. After a
    /// timeout the other way is tried.
    private var isPatient = true

    /// - Parameters:
    ///   - retransmission: after which a request without an answer is sent again once the BMC has answered sooner, where the
    ///     budget has room for several; as ipmipower's default. To ask for a session twice can take up two of the BMC's.
    ///   - note: takes a line when a weaker cipher suite is used than was asked for.
    package init(
        target: BMCTarget, retransmission: Duration = .milliseconds(400), note: @escaping (String) -> Void = { _ in }
    ) {
        self.target = target
        device = target.address
        self.note = note
        self.retransmission = retransmission
    }

    package func openSession(budget: Duration) throws(PowerError) -> any PowerSession {
        try open(budget: budget)
    }

    /// Opens a session; with cipher suite 3 where the BMC does not take the one that was asked for, if that is allowed.
    private func open(budget: Duration) throws(PowerError) -> LANPowerSession {
        let startedAt = MonotonicClock.now()
        do throws(PowerError) {
            return try openAsAsked(budget: budget)
        } catch {
            // A BMC that restarts in the middle may not know its users yet: it has taken the same login before.
            guard !hasOpened || error.isTransient || error.code == .interrupted else {
                throw PowerError(
                    .sessionRefused, device: device, detail: "\(error.code.rawValue), after it had taken the same login"
                )
            }
            guard error.code == .cipherRejected, target.allowsCipherDowngrade,
                target.cipherSuite != BMCTarget.olderCipherSuite
            else { throw error }
            note(
                "the BMC does not take cipher suite \(target.cipherSuite); going on with \(BMCTarget.olderCipherSuite),"
                    + " as allow_cipher_downgrade allows")
            target.cipherSuite = BMCTarget.olderCipherSuite
            (refusal, refusalsAsked) = (nil, 0)
            return try openAsAsked(budget: budget - startedAt.age(at: MonotonicClock.now()))
        }
    }

    private func openAsAsked(budget: Duration) throws(PowerError) -> LANPowerSession {
        try lookUp()
        var session: OpaquePointer?
        let device = self.device
        let (error, opened) = withTarget(budget: budget) { (target: UnsafePointer<fwpc_target>) in
            let error = Interruption.held { fwpc_open(target, &session) }
            return (error, session)
        }
        let repeatsAfter = Duration.milliseconds(interval(budget: budget))
        guard error == 0, let opened else {
            let failure = FreeIPMIError(number: error, completionCode: nil).opening(device, target)
            // In the middle of the handshake a late answer looks like a wrong password.
            if [.timeout, .passwordUnverified].contains(failure.code) { isPatient.toggle() }
            throw explained(failure, budget)
        }
        hasOpened = true
        return LANPowerSession(opened, device: device, repeatsAfter: repeatsAfter) { [weak self] took in
            // Since the question was asked, or was asked again.
            if let self, (took < repeatsAfter ? took : took - repeatsAfter) < retransmission { isPatient = false }
        }
    }

    /// A name that nobody knows is left to FreeIPMI, which says so.
    private func lookUp() throws(PowerError) {
        guard !isLookedUp else { return }
        switch HostLookup.answer(for: target.host) {
        case .address(let address): target.host = address
        case .later:
            throw PowerError(
                .system, device: device, detail: "the name server does not answer; an address in ip needs none")
        case .none: break
        }
        isLookedUp = true
    }

    private func explained(_ error: PowerError, _ budget: Duration) -> PowerError {
        guard error.code == .sessionRefused else { return error }
        if refusalsAsked < 2, refusal?.isTransient ?? true {
            refusalsAsked += 1
            refusal = SessionRefusal.explain(target, device, timeout: budget / 4) ?? refusal
        }
        return refusal ?? error
    }

    /// Below 3 ms the two limits would be the same, which FreeIPMI takes for a wrong parameter.
    private static func timeout(budget: Duration) -> UInt32 { max(3, UInt32(clamping: budget.wholeMilliseconds)) }

    /// Milliseconds after which a question is repeated. FreeIPMI gives up at the first retransmission after its session
    /// timeout, and waits one for the answer to a closing: both stay inside the budget.
    private func interval(budget: Duration) -> UInt32 {
        let wanted = isPatient ? max(retransmission, Self.patientRetransmission) : retransmission
        return min(
            UInt32(clamping: wanted.wholeMilliseconds), max(1, Self.timeout(budget: budget) / (isPatient ? 3 : 5)))
    }

    /// Calls `body` with the C form of the target, which is valid within `body` only.
    private func withTarget<Result>(budget: Duration, _ body: (UnsafePointer<fwpc_target>) -> Result) -> Result {
        let milliseconds = Self.timeout(budget: budget)
        let retransmission = interval(budget: budget)
        return target.address.withCString { hostname in
            target.username.withCString { username in
                target.password.withUnsafeCString { password in
                    withKey { key, length in
                        var c = fwpc_target(
                            hostname: hostname, username: username, password: password, k_g: key, k_g_length: length,
                            privilege: target.privilege.level, cipher_suite: target.cipherSuite,
                            session_timeout: max(milliseconds - retransmission, retransmission),
                            retransmission_timeout: retransmission,
                            workaround_flags: target.workarounds.reduce(0) { $0 | $1.bit })
                        return body(&c)
                    }
                }
            }
        }
    }

    private func withKey<Result>(_ body: (UnsafePointer<UInt8>?, UInt32) -> Result) -> Result {
        guard let key = target.key else { return body(nil, 0) }
        return key.withUnsafeBytes { bytes in
            bytes.withMemoryRebound(to: UInt8.self) { body($0.baseAddress, UInt32($0.count)) }
        }
    }
}

extension BMCTarget.Privilege {
    var level: UInt8 {
        switch self {
        case .user: fwpc_privilege_user
        case .operator: fwpc_privilege_operator
        case .administrator: fwpc_privilege_administrator
        }
    }
}
