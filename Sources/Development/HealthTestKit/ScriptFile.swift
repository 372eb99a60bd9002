internal import Glibc

/// A script that a test writes and then runs.
package enum ScriptFile {
    /// F_SETLEASE, which is declared only under _GNU_SOURCE.
    private static let setLease: Int32 = 1024

    /// A child that another test starts during the write inherits the descriptor until its own exec. Running the script
    /// meanwhile fails with ETXTBSY. The kernel refuses a read lease for exactly that long.
    package static func waitUntilRunnable(_ path: String) {
        let descriptor: Int32 = open(path, O_RDONLY | O_CLOEXEC)
        defer { close(descriptor) }
        for _ in 0..<10_000 {
            guard fcntl(descriptor, setLease, F_RDLCK) != 0, errno == EAGAIN else { break }
            usleep(1000)
        }
        _ = fcntl(descriptor, setLease, F_UNLCK)
    }
}
