internal import LinuxAccess

/// Keeps `leave`, `rejoin` and the automatic rejoin from changing this node at the same time.
enum MaintenanceLock {
    private static let path: String = "/run/forewarn-maintenance.lock"
    /// It exists while forewarn-rejoin.service runs.
    private static let serviceDirectory: String = "/run/forewarn-rejoin"

    /// An operator's command waits for the service, and the service for the operator's command.
    static func holding<Result>(_ console: Console, _ body: () async throws -> Result) async throws -> Result {
        var isTold: Bool = false
        while true {
            let mayWait: Bool = FileName.exists(serviceDirectory)
            if let lock: FixedFile = try? FixedFile(path: path, size: 1) {
                defer { withExtendedLifetime(lock) {} }
                return try await body()
            }
            guard mayWait else {
                throw OperationsError(
                    "Another forewarn leave or rejoin is running on this node. Wait for it, or end it.")
            }
            if !isTold { console.say("another rejoin or leave is running on this node", label: "waiting: ") }
            isTold = true
            try await Task.sleep(for: .milliseconds(500))
        }
    }
}
