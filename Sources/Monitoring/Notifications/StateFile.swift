internal import FoundationEssentials
internal import LinuxAccess

/// The notifier's state on disk. It is written on a queue of its own, so that a stalled disk delays no notification.
actor StateFile {
    private static let sizeLimit: Int = 128 << 20

    private let path: String
    private let log: @Sendable (String) -> Void
    private let executor: QueueExecutor = QueueExecutor(label: "forewarn.notify.state")
    private var isFailing: Bool = false

    nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    init(directory: String, log: @escaping @Sendable (String) -> Void) {
        path = directory + "/notifications.json"
        self.log = log
    }

    nonisolated func load() -> NotifierState? {
        do {
            return try PrivateFile.read(path, limit: Self.sizeLimit)
                .map { try JSONDecoder().decode(NotifierState.self, from: Data($0)) }
        } catch {
            try? FileManager.default.removeItem(atPath: path + ".damaged")
            try? FileManager.default.moveItem(atPath: path, toPath: path + ".damaged")
            log("\(path) cannot be read and is set aside as \(path).damaged. Active problems are notified again.")
            return nil
        }
    }

    /// - Returns: whether it is stored.
    func save(_ state: NotifierState) -> Bool {
        do {
            try PrivateFile.replace(path, with: [UInt8](JSONEncoder().encode(state)))
            isFailing = false
        } catch {
            if !isFailing { log("The queue cannot be stored; it is still sent, but a restart would lose it: \(error)") }
            isFailing = true
        }
        return !isFailing
    }
}
