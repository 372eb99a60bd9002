import CLinuxHardware
import Glibc

/// A started child: until it is reaped its process id is nobody else's, so that a signal never reaches a stranger.
struct RunningChild: Sendable {
    let process: Int32
    /// Readable once the child has ended (pidfd_open(2)).
    let ending: Descriptor
    let output: Descriptor
    let errors: Descriptor

    var hasEnded: Bool { Self.hasEnded(ending) }

    /// What to wait for until nothing of it is left: the child itself, then whatever it started. nil when all have ended.
    var lastToEnd: Descriptor? { hasEnded ? descendants.first?.ending : ending }

    private static func hasEnded(_ ending: Descriptor) -> Bool {
        var entry = pollfd(fd: ending.raw, events: Int16(POLLIN), revents: 0)
        return poll(&entry, 1, 0) > 0
    }

    /// The living members of its session, where also that stays which makes a process group of its own, as timeout(1) does. No
    /// call lists or signals a session (credentials(7)). Only before it is reaped.
    private var descendants: [(process: Int32, ending: Descriptor)] {
        ((try? KernelFile.names(in: "/proc")) ?? []).compactMap { name in
            guard let other = Int32(name), other != process, getsid(other) == process else { return nil }
            let raw = clinux_process_descriptor(other)
            guard raw >= 0 else { return nil }
            let ending = Descriptor(adopting: raw)
            // Asked again: the number may have become a stranger's before the descriptor was made.
            return getsid(other) == process && !Self.hasEnded(ending) ? (other, ending) : nil
        }
    }

    /// The child and whatever it started. Only before it is reaped.
    func killSession() {
        killGroup()
        for member in descendants { _ = kill(member.process, SIGKILL) }
    }

    /// The child and whatever it started in its process group. Only before it is reaped.
    func killGroup() {
        _ = kill(-process, SIGKILL)
    }

    /// SIGTERM to all of them. Only before it is reaped.
    func askGroupToEnd() {
        _ = kill(-process, SIGTERM)
    }

    /// Only when it has ended. Whatever it left behind in its group goes first, as long as the group is surely its own.
    func reap() -> Int32 {
        killGroup()
        var status: Int32 = 0
        while waitpid(process, &status, 0) < 0, errno == EINTR {}
        return status
    }

    /// Reaps it whenever nothing of it is left. Nothing waits for it but the thread that waits for everything.
    func abandon(then ended: (@Sendable () -> Void)?) {
        let awaited = lastToEnd ?? ending
        _ = WaitThread.shared.add(awaited, events: POLLIN) { _ in
            if Self.hasEnded(awaited), lastToEnd != nil { return abandon(then: ended) }
            if hasEnded { _ = reap() }
            ended?()
        }
    }
}
