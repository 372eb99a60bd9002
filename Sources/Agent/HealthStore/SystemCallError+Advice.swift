package import LinuxAccess

extension SystemCallError {
    /// A directory, a link, a pipe or a socket stands where a file was to be opened.
    var isNoRegularFile: Bool { ["EISDIR", "ELOOP", "EINVAL", "ENXIO"].contains(name) }

    /// What a person does about it, one sentence.
    ///
    /// - Parameter path: of a file that this daemon keeps.
    package func advice(for path: String) -> String {
        if isNoSpace { return "Free space on the file system that holds \(path)." }
        if isPermissionDenied { return "Give \(path) and its directory to the daemon's user, with mode 0600 and 0700." }
        if isNotFound {
            return "Create the directory of \(path), or start the daemon with systemctl, which creates it."
        }
        if isNoRegularFile { return "Move away what is at \(path), which must be a regular file and no link." }
        if name == "EROFS" {
            return "Mount the file system of \(path) for writing; the kernel's log says why it is not."
        }
        return "Look at the disk that holds \(path), and at the kernel's log."
    }
}
