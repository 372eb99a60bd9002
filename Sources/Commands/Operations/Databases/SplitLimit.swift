internal import Cluster
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// Bounds what an asynchronous database loses in a split. A replica cannot tell a split from a crash, but the fencing
/// after a crash ends soon. When it takes longer, the primary may have been serving all that time.
enum SplitLimit {
    /// For each fencing level. A fencing over Redfish that waits for its turn needs 45 s.
    static let fencingTime: Duration = .seconds(50)

    /// - Parameter apart: for how long the cluster has had its present members.
    static func isExceeded(on node: String, _ record: SuccessionRecord, in cib: CIBReading, apart: Duration?) -> Bool {
        guard let primary: String = record.succession.lastPrimary, primary != node, record.instances[primary] == .lost,
            record.succession.followers.contains(node), let apart
        else { return false }
        return apart > fencingTime * max(1, FencingConfiguration(cib).usableLevels(for: primary).count)
    }

    /// Corosync rewrites its file `ringid_N` at every change of the membership.
    static var membershipAge: Duration? {
        let folder: String = "/var/lib/corosync"
        let changes: [Date] = KernelTree().names(folder).filter { $0.hasPrefix("ringid_") }.compactMap {
            (try? FileManager.default.attributesOfItem(atPath: "\(folder)/\($0)"))?[.modificationDate] as? Date
        }
        return changes.max().map { .seconds(Date().timeIntervalSince($0)) }
    }
}
