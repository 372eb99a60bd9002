internal import HealthModel
internal import LinuxAccess
internal import Synchronization

/// Has the pass that is under way come to its end: the process is about to, and a BMC keeps a session that nobody closes for a
/// minute. It has a few, and the fence agent needs one.
final class PassEnd: Sendable {
    private let isWanted = Atomic(false)

    var isSet: Bool { isWanted.load(ordering: .relaxed) }
    func set() { isWanted.store(true, ordering: .relaxed) }

    /// The time; past every deadline once the end is wanted.
    func now() -> MonotonicInstant { isSet ? MonotonicInstant(nanoseconds: .max / 2) : MonotonicClock.now() }
}
