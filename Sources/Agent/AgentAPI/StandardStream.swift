internal import LinuxAccess

/// Lines for the person or the program at the other end, unbuffered: progress is for now, also through a pipe.
package enum StandardStream: Int32, Sendable {
    case output = 1
    case error = 2

    /// Writes one line. Whether anybody reads it makes no difference to what the program does; a program whose result it
    /// is uses `ResultOutput`.
    package func line(_ text: String) {
        _ = try? ResultLine.write(text, to: rawValue)
    }
}
