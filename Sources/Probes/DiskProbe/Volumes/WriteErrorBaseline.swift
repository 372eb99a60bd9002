internal import LinuxAccess
internal import Migrations
internal import ProbeRuntime

/// The fewest write errors seen on each btrfs member. The counters outlive repairs, so only growth shows a stale copy.
/// The file changes only for a new member or a reset, never when a drive fails.
struct WriteErrorBaseline {
    private let file: StoredFile<[String: Double]>?
    private var counts: [String: Double] = [:]

    init(directory: String?) {
        file = directory.map { StoredFile(.btrfsErrors, path: "\($0)/btrfs.json") }
        guard let stored = file?.load() else { return }
        if let error = stored.error { StandardError.log("\(error) Which btrfs members are stale is forgotten.") }
        counts = stored.value ?? [:]
    }

    mutating func growth(of member: String, to count: Double) -> Double {
        if let least: Double = counts[member], least <= count { return count - least }
        if counts.count >= 4096 { counts = [:] }
        counts[member] = count
        do {
            try file?.save(counts)
        } catch {
            StandardError.log("\(error) A restart will forget which btrfs members are stale.")
        }
        return 0
    }
}
