internal import HealthModel
internal import LinuxAccess

/// The reader's one connection to its BMC: opened when needed, and kept until an error or a call of libipmimonitoring.
final class KeptSession {
    private var target: BMCTarget
    private let workaroundFlags: UInt32
    private let mapping: BMCErrorMapping
    private var session: BMCSession?
    /// The last GUID was another server's.
    private var isForeign: Bool = false
    /// Whether it stays open between passes.
    private(set) var lasts: Bool = false

    init(_ target: BMCTarget, workaroundFlags: UInt32) {
        (self.target, self.workaroundFlags, mapping) = (target, workaroundFlags, BMCErrorMapping(target: target))
    }

    var isOpen: Bool { session != nil }

    /// libfreeipmi counts a session's timeout from the last answer, and cannot close one that has timed out.
    func expectRequests(every pause: Duration) {
        lasts = !target.isLAN || pause <= .seconds(2)
        if lasts { target.sessionTimeout += pause }
    }

    /// Only to the BMC of `target.guid` and `target.machine`.
    func open() throws(BMCError) -> BMCSession {
        if let session, !target.isLAN || session.answeredAt.age(at: MonotonicClock.now()) < target.sessionTimeout {
            return session
        }
        session = nil
        let new: BMCSession = try BMCSession(target, workaroundFlags: workaroundFlags, mapping: mapping)
        if target.isBound { try requireOwnBMC(new) }
        session = new
        return new
    }

    private func requireOwnBMC(_ session: BMCSession) throws(BMCError) {
        let needsGUID: Bool = target.guid != nil || isForeign
        let guid: [UInt8]
        do { guid = try session.systemGUIDBytes() } catch {
            // The command is optional.
            if error.code == .bmcError, !needsGUID { return }
            guard error.code == .timeout, !needsGUID, let machine: SystemUUID = target.machine else { throw error }
            throw BMCError(
                .timeout,
                "The BMC at \(Printable.clean(target.source)) accepts the login, but does not give its GUID. "
                    + machine.adviceOnAnotherBMC(in: "bmc"))
        }
        // So answers one that has just restarted.
        guard !needsGUID || guid.contains(where: { $0 != 0 }) else {
            throw mapping.error(.busy, detail: "it does not know its GUID yet")
        }
        let found: String = BMCSession.digits(guid)
        isForeign = target.machine?.excludes(guid) == true
        if isForeign, let machine: SystemUUID = target.machine {
            throw BMCError(
                .anotherBMC,
                "The BMC at \(Printable.clean(target.source)) does not have this server's UUID (its GUID is \(found)), so its data is ignored. "
                    + machine.adviceOnAnotherBMC(in: "bmc"))
        }
        if let wanted: String = target.guid, found != wanted {
            throw mapping.error(.anotherBMC, detail: "GUID \(found), not \(wanted)")
        }
    }

    /// After an error too: in band, libfreeipmi would take a late answer for that of the next request.
    func close() { session = nil }
}
