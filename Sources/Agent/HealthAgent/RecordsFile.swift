internal import FoundationEssentials
internal import LinuxAccess
internal import PartRecords

/// `problems.json`. It is written on a queue of its own, so that a stalled disk delays no decision.
actor RecordsFile {
    private static let sizeLimit: Int = 32 << 20

    private let path: String
    private let copy: RuntimeCopy?
    private let executor: QueueExecutor = QueueExecutor(label: "forewarn.records")

    nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    init(directory: String) {
        let path: String = directory + "/problems.json"
        self.path = path
        copy = Environment.value("RUNTIME_DIRECTORY").map { RuntimeCopy(of: path, in: $0) }
    }

    /// - Returns: empty records and an alarm's message if the file is unreadable.
    func load() -> (records: NodeRecords, damage: String?) {
        if let unsaved: NodeRecords = copy?.load() {
            _ = save(unsaved)
            return (unsaved, nil)
        }
        do {
            let bytes: [UInt8]? = try PrivateFile.read(path, limit: Self.sizeLimit)
            return (try bytes.map { try JSONDecoder().decode(NodeRecords.self, from: Data($0)) } ?? NodeRecords(), nil)
        } catch {
            try? FileManager.default.removeItem(atPath: path + ".damaged")
            try? FileManager.default.moveItem(atPath: path, toPath: path + ".damaged")
            let message: String =
                "\(path) cannot be read and was renamed to problems.json.damaged, so earlier faults and any mute are forgotten. "
                + "Check the disk, then run systemctl restart forewarnd"
            return (NodeRecords(), message)
        }
    }

    /// - Returns: an alarm's message if it failed.
    func save(_ records: NodeRecords) -> String? {
        do {
            try PrivateFile.replace(path, with: [UInt8](JSONEncoder().encode(records)))
            copy?.remove()
            return nil
        } catch {
            let loss: String = copy?.save(records) == true ? "reboot" : "restart"
            return "Open problems and a mute cannot be stored, so a \(loss) would lose them: \(error)"
        }
    }
}
