import HealthModel

/// Lets no machine switch itself off in another one's place: two BMCs whose cables or addresses were exchanged, where nobody
/// has enrolled them.
///
/// The BMC is asked for its GUID in the first session, and refused if that is this machine's UUID. One that says that it has
/// none, or that gives no answer twice, is used all the same: this is a guard against one mistake, and no proof;
/// `IdentityLock` is.
package final class OwnMachineGuard: PowerTransport {
    private let uuid: SystemUUID
    private let transport: any PowerTransport
    private let device: String
    private var isOver = false
    private var attempts = 0
    private static let patience = 2

    /// - Parameter device: the BMC's name, for sentences.
    package init(_ uuid: SystemUUID, _ transport: any PowerTransport, device: String) {
        self.uuid = uuid
        self.transport = transport
        self.device = device
    }

    package func openSession(budget: Duration) throws(PowerError) -> any PowerSession {
        let session = try transport.openSession(budget: budget)
        guard !isOver else { return session }
        attempts += 1
        do throws(PowerError) {
            let identity = try session.readIdentity()
            isOver = true
            guard let guid = identity.pin.systemGUID, uuid.order(in: guid) != nil else { return session }
            session.close()
            throw PowerError(.ownMachine, device: device, detail: "GUID \(identity.pin)")
        } catch {
            if error.code == .ownMachine { throw error }
            // An answer may get lost, or the BMC be busy for a moment: asked again in a new session. "Busy" as a completion
            // code to these questions comes as `bmcError`, because they are sent raw.
            let isSilent = [.timeout, .busy, .bmcError, .interrupted].contains(error.code)
            guard isSilent, attempts < Self.patience else {
                isOver = true
                return session
            }
            session.close()
            throw error
        }
    }
}
