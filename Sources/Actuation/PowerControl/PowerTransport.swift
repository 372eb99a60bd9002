package import HealthModel

/// Opens sessions with one BMC. The only way from power control to hardware, so that tests can script every misbehaviour.
package protocol PowerTransport {
    /// Opens a new session.
    ///
    /// - Parameter budget: longest time that this call, and each call of the session, may wait for the BMC.
    func openSession(budget: Duration) throws(PowerError) -> any PowerSession
    /// Set if the transport times and limits each request itself. `budget` then applies only while it has no deadline.
    var pace: RequestPace? { get }
}

extension PowerTransport {
    package var pace: RequestPace? { nil }
}

/// One session with a BMC; ends with `close` or with its last reference, whichever comes first.
package protocol PowerSession: AnyObject {
    /// A question that was not answered for so long is asked again. What comes then may hide an answer to the first one.
    var repeatsAfter: Duration { get }
    /// Why the last reading was `.unknown`, if the protocol says.
    var unknownPowerReason: String? { get }
    /// When the request behind the last reading was sent, if that can be before the call that returned it.
    var readingSentAt: MonotonicInstant? { get }
    /// Asks the BMC who it is.
    func readIdentity() throws(PowerError) -> BMCIdentity
    /// Whether the BMC says that it is starting or being updated (IPMI 2.0, 20.1, "device available"): it may not know yet how
    /// the chassis is.
    func isStarting() throws(PowerError) -> Bool
    /// Reads the chassis power.
    func readPower() throws(PowerError) -> ChassisPowerState
    /// As `readPower`, for a caller that will not rely on an "off": requests that only verify one are left out.
    func readUnverifiedPower() throws(PowerError) -> ChassisPowerState
    /// Tells the chassis to cut its power, without asking the operating system.
    func powerDown() throws(PowerError)
    /// Tells the chassis to switch its power on.
    func powerUp() throws(PowerError)
    /// Tells the BMC that the session is over. Nothing may be called afterwards but `close`.
    func close()
}

extension PowerSession {
    package var unknownPowerReason: String? { nil }
    package var readingSentAt: MonotonicInstant? { nil }
    package func readUnverifiedPower() throws(PowerError) -> ChassisPowerState { try readPower() }
}

/// Time as power control sees it: monotonic, and a parameter.
package protocol PowerClock {
    func now() -> MonotonicInstant
    /// Returns at `instant` or later; earlier only if interrupted.
    func sleep(until instant: MonotonicInstant)
    /// Whether the process was asked to end.
    var isInterrupted: Bool { get }
}
