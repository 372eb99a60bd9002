internal import LinuxAccess
internal import Migrations
internal import PartRecords

/// `problems.json`, and what its alarms say.
struct RecordsFile: Sendable {
    private let file: StoredFile<NodeRecords>

    init(directory: String) {
        file = StoredFile(
            .problems, path: directory + "/problems.json", runtimeDirectory: Environment.value("RUNTIME_DIRECTORY"))
    }

    /// - Returns: also an alarm's message if the file is unreadable.
    func load() async -> (records: NodeRecords, damage: String?) {
        let (records, error): (NodeRecords?, StoredFileError?) = file.load()
        let damage: String? = error.map {
            "\($0) Earlier faults and any mute are forgotten. \($0.isNewer ? "Then" : "Check the disk, then") "
                + "run systemctl restart forewarnd"
        }
        return (records ?? NodeRecords(), damage)
    }

    /// - Returns: an alarm's message if it failed.
    func save(_ records: NodeRecords) async -> String? {
        await file.saveInBackground(records).map {
            "Open problems and a mute cannot be stored, so a \($0.isKeptUntilReboot ? "reboot" : "restart") would lose them: \($0)"
        }
    }
}
