internal import LinuxAccess

/// Keeps this node's runs of `check-host` and `protect vm` from changing the same files at once.
enum GuestLock: String {
    /// For `DiskFollower`, which must not wait for another node.
    case disks
    /// For copies between nodes.
    case copies

    func holding<Value>(_ body: () async throws -> Value) async throws -> Value {
        for _ in 0..<1200 {
            if let lock: FixedFile = try? FixedFile(path: "/run/forewarn-guest-\(rawValue).lock", size: 1) {
                defer { withExtendedLifetime(lock) {} }
                return try await body()
            }
            try await Task.sleep(for: .milliseconds(100))
        }
        throw OperationsError(
            "Another forewarn protect vm or check-host is running on this node. Wait for it, or end it.")
    }
}
