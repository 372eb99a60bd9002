/// Lets nobody have a session with another BMC than the one that was enrolled (invariant I4): a cable that was swapped, an
/// address that was given to another machine, a board that was replaced.
///
/// Who it is is asked in every session right after it was opened. The session's keys hold what follows to the same BMC, so
/// whatever is read or switched in it is read from and switched by the one that gave that answer. One that has just restarted
/// may not know who it is for a while: it is not believed until it does.
package final class IdentityLock: PowerTransport {
    private let pin: BMCPin
    private let transport: any PowerTransport
    private let device: String
    private let note: (String) -> Void
    private var isModelTold = false

    /// - Parameters:
    ///   - device: the BMC's name, for sentences.
    ///   - note: takes a line when the BMC has become another model.
    package init(
        _ pin: BMCPin, _ transport: any PowerTransport, device: String, note: @escaping (String) -> Void = { _ in }
    ) {
        self.note = note
        self.pin = pin
        self.transport = transport
        self.device = device
    }

    package var pace: RequestPace? { transport.pace }

    package func openSession(budget: Duration) throws(PowerError) -> any PowerSession {
        let session = try transport.openSession(budget: budget)
        do throws(PowerError) {
            let identity = try session.readIdentity()
            if try Self.prove(identity, is: pin, device: device) == .sameWithOtherModel, !isModelTold {
                isModelTold = true
                note("The BMC \(device) has its GUID and is another model now: enrolled \(pin), found \(identity.pin).")
            }
            return session
        } catch {
            session.close()
            throw error
        }
    }

    /// - Throws: unless `identity` is that of the BMC that was enrolled as `pin`.
    @discardableResult
    package static func prove(
        _ identity: BMCIdentity, is pin: BMCPin, device: String
    ) throws(PowerError) -> BMCPin.Match {
        let match = pin.match(identity)
        let detail = "enrolled \(pin), found \(identity.pin)"
        switch match {
        case .same, .sameWithOtherModel: return match
        case .unproven:
            throw PowerError(
                .identityUnproven, device: device, detail: detail + (identity.isStarting ? ", starting" : ""))
        case .another: throw PowerError(.anotherBMC, device: device, detail: detail)
        }
    }
}
