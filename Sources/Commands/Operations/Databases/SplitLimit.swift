internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Bounds what an asynchronous database loses in a split. A replica cannot tell a split from a crash, but the fencing
/// after a crash ends soon. When it takes longer, the primary may have been serving all that time.
///
/// Pacemaker's alert notes when a node leaves Corosync's membership and when it is fenced, each as the uptime in a file.
struct SplitLimit {
    /// For each fencing level: what a fencing over Redfish needs when it has to wait for its turn.
    static let fencingTime: Duration = .seconds(45)
    /// The CIB shows a lost node as a member until a DC has been elected.
    private static let electionTime: Duration = .seconds(20)

    let id: String
    var folder: String = "/run/crm"
    var uptime: Duration = MonotonicInstant(nanoseconds: 0).age(at: MonotonicClock.now())

    private var prefix: String { "forewarn-lost-\(id)@" }

    /// No primary is out of reach.
    func reset() {
        for name in KernelTree().names(folder)
        where name.hasPrefix(prefix) && age(of: name) ?? .zero > Self.electionTime {
            try? FileName.remove("\(folder)/\(name)")
        }
    }

    /// - Parameter isPromoting: the primary has just been fenced. Otherwise this is a monitor of the replica.
    func isExceeded(on node: String, in cib: CIBReading, isPromoting: Bool = false) -> Bool {
        guard let record: SuccessionRecord = SuccessionRecord(of: id, in: cib),
            let primary: String = record.succession.lastPrimary, primary != node,
            record.instances[primary] == .lost || isPromoting && record.instances[primary] == .offline,
            record.succession.followers.contains(node)
        else {
            reset()
            return false
        }
        let levels: Int = FencingConfiguration(cib).usableLevels(for: primary).count
        let lost: Duration = age(of: prefix + primary) ?? .zero
        // A slow promotion after the fencing loses nothing.
        let off: Duration? = record.instances[primary] == .offline ? age(of: "forewarn-off-\(id)@\(primary)") : nil
        return lost - (off.flatMap { $0 <= lost ? $0 : nil } ?? .zero) > Self.fencingTime * max(1, levels)
    }

    private func age(of name: String) -> Duration? {
        KernelTree().number("\(folder)/\(name)").map { uptime - .seconds($0) }
    }
}
