import HealthModel
package import LinuxAccess

/// Stops a machine from cutting its own power when the cables or addresses of two unenrolled BMCs are swapped.
///
/// A BMC whose GUID is this machine's UUID is refused. A busy or starting BMC gets no command until it answers. A BMC
/// without a GUID is used, so this guards against one mistake and proves nothing; `IdentityLock` does.
package final class OwnMachineGuard: PowerTransport {
    private let uuid: SystemUUID
    private let transport: any PowerTransport
    private let device: String
    private let clock: any PowerClock
    private let patience: Duration
    private let isEnrolledWithoutGUID: Bool
    private var isOver: Bool = false
    private var withheldSince: MonotonicInstant?

    /// - Parameters:
    ///   - device: the BMC's name, for messages.
    ///   - timeout: of the whole action. An otherwise working BMC that withholds its GUID for a quarter of it, in at
    ///     least two sessions, is taken to have none.
    package init(
        _ uuid: SystemUUID, _ transport: any PowerTransport, device: String, clock: any PowerClock, timeout: Duration,
        isEnrolledWithoutGUID: Bool = false
    ) {
        self.uuid = uuid
        self.transport = transport
        self.device = device
        self.clock = clock
        self.isEnrolledWithoutGUID = isEnrolledWithoutGUID
        patience = timeout / 4
    }

    package var pace: RequestPace? { transport.pace }

    package func openSession(budget: Duration) throws(PowerError) -> any PowerSession {
        let session = try transport.openSession(budget: budget)
        guard !isOver else { return session }
        let askedAt = clock.now()
        do throws(PowerError) {
            try check(try session.readIdentity())
        } catch {
            // Asking again does not change a missing privilege.
            if error.code != .privilegeInsufficient {
                isOver = error.withholdsGUID && withheldSince.map { $0.age(at: clock.now()) >= patience } == true
                withheldSince = error.withholdsGUID ? withheldSince ?? askedAt : nil
                session.close()
                throw error
            }
        }
        isOver = true
        return session
    }

    private func check(_ identity: BMCIdentity) throws(PowerError) {
        if let guid = identity.pin.systemGUID {
            guard uuid.order(in: guid) != nil else { return }
            throw PowerError(.ownMachine, device: device, detail: "GUID \(identity.pin)")
        }
        guard identity.isStarting, !isEnrolledWithoutGUID else { return }
        throw PowerError(.mayBeOwnMachine, device: device, detail: "\(identity.pin)")
    }
}
