import CLinuxHardware
import Glibc

/// Starts a program in a session of its own, in "/", with default signals and only the given descriptors.
package enum Spawn {
    /// - Parameter input: nil for /dev/null.
    /// - Returns: the process ID; the caller reaps the process.
    package static func start(
        _ path: String, _ arguments: [String], environment: [String: String], input: Int32? = nil, output: Int32,
        errors: Int32
    ) throws(SystemCallError) -> Int32 {
        var process: Int32 = 0
        let words = ([path] + arguments).map { strdup($0) } + [nil]
        let settings = environment.sorted { $0.key < $1.key }.map { strdup("\($0.key)=\($0.value)") } + [nil]
        defer {
            for word in words + settings { free(word) }
        }
        try SystemCall.runReturningNumber("start", path) {
            clinux_spawn(path, words, settings, input ?? -1, output, errors, &process)
        }
        return process
    }
}
