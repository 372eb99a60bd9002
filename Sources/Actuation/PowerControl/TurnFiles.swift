internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// What the fence agent of a pair keeps in /run. Fencing works without it, so a failure to read or write is ignored.
package enum TurnFiles {
    private static let folder: String = "/run/fence_forewarn"
    private static let memoryPath: String = folder + "/turn"
    private static let powerOffPath: String = folder + "/power-off"
    /// Seconds. A node that is powered off so soon after an outage has not kept running.
    private static let aftermath: Int64 = 120

    /// From the start of the last power-off until the BMC read "off". Each is returned once.
    package static func takePowerOffTime() -> Duration? {
        defer { try? FileName.remove(powerOffPath) }
        return UInt32(read(powerOffPath)).map { .milliseconds($0) }
    }

    static func memory() -> TurnMemory? { TurnMemory(line: read(memoryPath)) }

    static func store(_ memory: TurnMemory) { write(memory.line, to: memoryPath) }

    static func recordOutage(lasting duration: Duration) {
        let now: Int64 = Int64(WallClock.now())
        let outage: NetworkOutage = NetworkOutage(beganAt: now - duration.components.seconds, endedAt: now)
        write(NetworkOutage.text(NetworkOutage.list(read(NetworkOutage.path)) + [outage]), to: NetworkOutage.path)
    }

    static func finish(after off: PowerController.MeasuredOff) {
        guard FileName.exists(memoryPath) else { return }
        try? FileName.remove(memoryPath)
        if off.outcome == .poweredOff { write("\(off.untilOff.wholeMilliseconds)", to: powerOffPath) }
        let survived: [NetworkOutage] = NetworkOutage.list(read(NetworkOutage.path)).filter {
            $0.endedAt < Int64(WallClock.now()) - aftermath
        }
        write(NetworkOutage.text(survived), to: NetworkOutage.path)
    }

    private static func read(_ path: String) -> String {
        String(decoding: (try? PrivateFile.read(path, limit: 4096)) ?? [], as: UTF8.self)
    }

    /// Readable for the actuator, which is not root.
    private static func write(_ text: String, to path: String) {
        try? PrivateFile.makeDirectory(folder)
        try? PrivateFile.replace(path, with: Array(text.utf8))
        _ = (chmod(folder, 0o755), chmod(path, 0o644))
    }
}
