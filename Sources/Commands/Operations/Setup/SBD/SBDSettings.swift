internal import Cluster
internal import Glibc
internal import LinuxAccess

/// How sbd is set up on this machine.
struct SBDSettings {
    /// Debian's, then that of Red Hat and SUSE.
    static let standardPaths: [String] = ["/etc/default/sbd", "/etc/sysconfig/sbd"]

    let path: String
    let values: [String: String]
    /// Shared disks; none means that only the watchdog ends a node.
    var devices: [String]
    var watchdogTimeout: Duration
    /// The kernel's name of the device that sbd feeds.
    var watchdogName: String

    /// - Parameter text: of a file of shell assignments (sbd(8), "Configuration via environment").
    init(_ text: String, path: String = standardPaths[0]) {
        self.path = path
        var values: [String: String] = [:]
        for (name, value) in text.split(whereSeparator: \.isNewline).compactMap(Self.assignment) {
            values[name] = value
        }
        self.values = values
        devices = (values["SBD_DEVICE"] ?? "").split { $0 == ";" || $0 == " " }.map(String.init)
        watchdogTimeout = values["SBD_WATCHDOG_TIMEOUT"].flatMap { ClusterTime.duration($0) } ?? .seconds(5)
        let device = values["SBD_WATCHDOG_DEV"].map { KernelFile.linkTarget($0) ?? $0 }
        let name = device?.split(separator: "/").last ?? "watchdog"
        watchdogName = String(name)
    }

    /// Without quotes, surrounding space and a trailing comment.
    private static func assignment(_ line: Substring) -> (name: String, value: String)? {
        guard let sign = line.firstIndex(of: "=") else { return nil }
        let words: [Substring] = line[sign...].dropFirst().filter { $0 != "\"" && $0 != "'" }.split(
            whereSeparator: \.isWhitespace)
        return (line[..<sign].filter { !$0.isWhitespace }, words.prefix { !$0.hasPrefix("#") }.joined(separator: " "))
    }

    /// Replaces or appends assignments, and keeps all other lines.
    func write(_ changes: [String: String]) throws {
        var lines: [Substring] = String(decoding: try TextFile.read(path), as: UTF8.self).split(
            omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        if lines.last == "" { lines.removeLast() }
        for (name, value) in changes.sorted(by: <) {
            let line: Substring = value.contains(" ") ? "\(name)=\"\(value)\"" : "\(name)=\(value)"
            if let index = lines.lastIndex(where: { Self.assignment($0)?.name == name }) {
                lines[index] = line
            } else {
                lines.append(line)
            }
        }
        try PrivateFile.replace(path, with: Array((lines.joined(separator: "\n") + "\n").utf8))
        chmod(path, 0o644)
    }

    /// nil where sbd is not installed.
    static func read(_ paths: [String] = standardPaths) -> SBDSettings? {
        paths.compactMap { path in
            (try? TextFile.read(path)).map { SBDSettings(String(decoding: $0, as: UTF8.self), path: path) }
        }.first
    }

    /// Asked of sysfs: whoever opens a watchdog's device starts it, and the machine ends when nobody feeds it.
    /// `ipmi_watchdog` has only the device without a number, which is then listed as "watchdog".
    static func watchdogs(classes: String = "/sys/class") -> [String] {
        let numbered: [String] = (try? KernelFile.names(in: classes + "/watchdog")) ?? []
        return numbered
            + (FileName.exists(classes + "/misc/watchdog") && !numbered.contains("watchdog0") ? ["watchdog"] : [])
    }

    /// The device without a number is otherwise the first one (Documentation/watchdog/watchdog-kernel-api.rst).
    func feeds(oneOf watchdogs: [String]) -> Bool {
        watchdogs.contains(watchdogName) || watchdogName == "watchdog" && watchdogs.contains("watchdog0")
    }
}

/// The times that a shared disk of sbd's carries, and that all nodes go by.
struct SBDDisk: Equatable {
    var watchdog: Duration
    /// How long the sender of a poison pill waits before the other node counts as dead.
    var messageWait: Duration

    /// - Parameter header: the first 32 bytes. `SBD_SBD_`, version, slots, two bytes that are nothing, then numbers of four
    ///   bytes with the highest first: sector size, and the seconds of watchdog, allocate, loop and msgwait (written by sbd
    ///   1.5.2, and the same as `sbd dump` prints of it).
    init?(_ header: [UInt8]) {
        guard header.count >= 32, header.starts(with: "SBD_SBD_".utf8) else { return nil }
        func seconds(at place: Int) -> Duration {
            .seconds(header[place..<place + 4].reduce(0) { $0 << 8 | Int64($1) })
        }
        watchdog = seconds(at: 16)
        messageWait = seconds(at: 28)
    }

    static func read(_ path: String) -> SBDDisk? {
        (try? KernelFile.start(of: path, bytes: 32)).flatMap { SBDDisk($0) }
    }
}
