internal import FoundationEssentials
internal import Glibc
internal import LinuxAccess

/// A program that a test started, with its standard input and its output (both streams in one).
package final class ChildProgram {
    package let processID: Int32
    private let end: Int32
    private var isWaitedFor = false

    package struct Failure: Error, CustomStringConvertible {
        package var description: String
    }

    package init(_ arguments: [String], environment: [String: String] = [:]) throws {
        var ends: [Int32] = [-1, -1]
        // A socket pair, because pipe2(2) is not imported: close-on-exec from birth.
        guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
            throw Failure(description: "no socket pair")
        }
        defer { close(ends[1]) }
        let settings = ProcessInfo.processInfo.environment.merging(environment) { _, new in new }
        let onPath = (settings["PATH"] ?? "").split(separator: ":").map { "\($0)/\(arguments[0])" }
        do {
            processID = try Spawn.start(
                onPath.first { !arguments[0].contains("/") && access($0, X_OK) == 0 } ?? arguments[0],
                Array(arguments.dropFirst()), environment: settings, input: ends[1], output: ends[1], errors: ends[1])
        } catch {
            close(ends[0])
            throw error
        }
        end = ends[0]
    }

    deinit {
        close(end)
        if !isWaitedFor {
            kill(processID, SIGKILL)
            waitpid(processID, nil, 0)
        }
    }

    /// Gives it a line to read.
    package func say(_ line: String) {
        let bytes = Array((line + "\n").utf8)
        _ = Glibc.send(end, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    }

    /// Waits for its next line; nil at the end of its output.
    package func line() -> String? {
        var bytes: [UInt8] = []
        var byte: UInt8 = 0
        while read(end, &byte, 1) == 1 {
            if byte == UInt8(ascii: "\n") { return String(decoding: bytes, as: UTF8.self) }
            bytes.append(byte)
        }
        return bytes.isEmpty ? nil : String(decoding: bytes, as: UTF8.self)
    }

    /// Reads the rest of its output and waits for its end.
    package func finish() -> (text: String, code: Int32) {
        shutdown(end, Int32(SHUT_WR))
        var bytes: [UInt8] = []
        var block = [UInt8](repeating: 0, count: 65536)
        while true {
            let count = read(end, &block, block.count)
            if count <= 0 { break }
            bytes += block[..<count]
        }
        var status: Int32 = 0
        while waitpid(processID, &status, 0) < 0, errno == EINTR {}
        isWaitedFor = true
        let signal = status & 0x7F
        return (String(decoding: bytes, as: UTF8.self), signal == 0 ? status >> 8 & 0xFF : 128 + signal)
    }
}
