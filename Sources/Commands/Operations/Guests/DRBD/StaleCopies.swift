internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Marks this node's copy of a protected guest's disk as outdated once the peer continues alone. The fence handler does the
/// same, but DRBD does not call it on a node that Pacemaker demoted before it noticed the broken link.
struct StaleCopies {
    /// Longer than DRBD takes to notice, at its default timeouts.
    private static let polls: Int = 30
    /// After so many refusals the fault is left for `diagnoses`.
    private static let attempts: Int = 3

    private enum Copy {
        /// It cannot be promoted.
        case harmless
        /// In use, or connected: it may have been resynchronised, with the ban about to be removed.
        case undecided
        case stale
    }

    let local: String
    let cluster: ClusterAccess
    var run: ProgramRunner = DRBDCheck().run
    var pause: () async throws -> Void = { try await Task.sleep(for: .seconds(3)) }

    /// - Returns: the last reading of the CIB.
    func outdate(in first: CIBReading, say: (String) -> Void) async throws -> CIBReading {
        var cib: CIBReading = first
        var refusals: [String: Int] = [:]
        for _ in 0..<Self.polls {
            var isPending: Bool = false
            for disk in Self.banned(in: cib, isLocal: { $0 == local })
            where refusals[disk.name, default: 0] < Self.attempts {
                let copy: Copy = await Self.copy(of: disk, run: run)
                isPending = isPending || copy != .harmless
                guard copy == .stale else { continue }
                do {
                    for volume in disk.layout.volumes {
                        try await run.succeed(["drbdsetup", "outdate", "\(volume.minor)"])
                    }
                    say(
                        "The peer of DRBD resource \(disk.name) continues alone, so this copy was marked as outdated."
                    )
                } catch {
                    refusals[disk.name, default: 0] += 1
                    say("\(error)")
                }
            }
            guard isPending else { break }
            try await pause()
            cib = try await cluster.read()
        }
        return cib
    }

    /// The stale copies on this node that are not marked.
    static func diagnoses(_ cib: CIBReading, run: ProgramRunner) async -> [Check] {
        var found: [Check] = []
        for disk in banned(in: cib, isLocal: HostName().names) where await copy(of: disk, run: run) == .stale {
            found.append(
                Check(
                    .fail, .drbdFencing, disk.name,
                    "The peer of DRBD resource \(disk.name) continues alone, but this copy is not marked as outdated, "
                        + "so only Pacemaker's ban keeps it from being promoted.",
                    affects: .crashRecovery, run: ["drbdadm outdate \(disk.name.shellWord)"]))
        }
        return found
    }

    private static func copy(of disk: GuestRecord.Replicated, run: ProgramRunner) async -> Copy {
        let lines: [String] = (try? await run.lines(["drbdsetup", "events2", "--now", disk.name])) ?? []
        let state: Set<Substring> = Set(lines.flatMap { $0.split(separator: " ") })
        guard state.contains("disk:UpToDate") else { return .harmless }
        return state.contains("role:Primary") || state.contains("connection:Connected") ? .undecided : .stale
    }

    /// The constraint names the node that has the current data.
    private static func banned(in cib: CIBReading, isLocal: (String) -> Bool) -> [GuestRecord.Replicated] {
        GuestRecord.all(in: cib).flatMap { record in
            record.replicated.filter { disk in
                let id: String = "drbd-fence-by-handler-\(disk.name)-\(record.primitive(of: disk))-clone"
                guard let ban: XMLTree = cib.section("constraints").first(where: { $0["id"] == id }) else {
                    return false
                }
                return !ban.descendants("expression").contains { $0["value"].map(isLocal) == true }
            }
        }
    }
}
