internal import HealthModel
internal import LinuxAccess

/// The reader's one connection to its BMC: opened when needed, and kept until an error or a call of libipmimonitoring.
final class KeptSession {
    private var target: BMCTarget
    private let workaroundFlags: UInt32
    private let mapping: BMCErrorMapping
    private var session: BMCSession?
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

    /// Only to the BMC of `target.guid`, if that is set.
    func open() throws(BMCError) -> BMCSession {
        if let session, !target.isLAN || session.answeredAt.age(at: MonotonicClock.now()) < target.sessionTimeout {
            return session
        }
        session = nil
        let new: BMCSession = try BMCSession(target, workaroundFlags: workaroundFlags, mapping: mapping)
        if let wanted: String = target.guid {
            let found: String = try new.systemGUID()
            // So answers one that has just restarted.
            guard found.contains(where: { $0 != "0" }) else {
                throw mapping.error(.busy, detail: "it does not know its GUID yet")
            }
            guard found == wanted else { throw mapping.error(.anotherBMC, detail: "GUID \(found), not \(wanted)") }
        }
        session = new
        return new
    }

    /// After an error too: in band, libfreeipmi would take a late answer for that of the next request.
    func close() { session = nil }
}
