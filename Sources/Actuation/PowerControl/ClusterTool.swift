internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// Runs Pacemaker's and Corosync's commands for the fence agent, which is installed without the rest of Forewarn.
struct ClusterTool {
    private static let patience: Duration = .seconds(5)

    var environment: [String: String] = ChildProcess.environment

    /// Whether a pending fencing was asked for by anything but Pacemaker's scheduler, such as an operator or DLM.
    var hasForeignRequest: Bool {
        (run("stonith_admin", ["--history", "*", "--verbose", "--output-as=xml"]) ?? "").split(separator: "<").contains
        {
            $0.contains(#"status="pending""#) && !$0.contains(#"client="pacemaker-controld"#)
        }
    }

    /// - Returns: standard output; nil unless the command succeeds in time.
    func run(_ tool: String, _ arguments: [String]) -> String? {
        guard let output: MemoryFile = try? MemoryFile(content: []),
            let errors: MemoryFile = try? MemoryFile(content: []),
            let process: Int32 = try? Spawn.start(
                "/usr/sbin/\(tool)", arguments, environment: environment, output: output.raw, errors: errors.raw)
        else { return nil }
        defer { withExtendedLifetime((output, errors)) {} }
        let deadline: MonotonicInstant = MonotonicClock.now().advanced(by: Self.patience)
        var status: Int32 = -1
        while waitpid(process, &status, WNOHANG) == 0 {
            if MonotonicClock.now() >= deadline || Interruption.isRequested { _ = kill(process, SIGKILL) }
            usleep(2000)
        }
        guard status == 0, let bytes: [UInt8] = try? TextFile.read("/proc/self/fd/\(output.raw)", limit: 16 << 20)
        else { return nil }
        return String(decoding: bytes, as: UTF8.self)
    }
}
