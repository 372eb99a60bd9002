internal import Cluster
internal import HealthModel

/// Marks this node's copy of a protected guest's disk as outdated once the peer continues alone. The fence handler does the
/// same, but DRBD does not call it on a node that Pacemaker demoted before it noticed the broken link.
struct StaleCopies {
    /// Longer than DRBD takes to notice, at its default timeouts.
    private static let polls: Int = 30

    let local: String
    let cluster: ClusterAccess
    var run: ProgramRunner = DRBDCheck().run
    var pause: () async throws -> Void = { try await Task.sleep(for: .seconds(3)) }

    /// - Returns: the last reading of the CIB.
    func outdate(in first: CIBReading, say: (String) -> Void) async throws -> CIBReading {
        var cib: CIBReading = first
        for _ in 0..<Self.polls {
            var isPending: Bool = false
            for record in GuestRecord.all(in: cib) where isBanned(record, in: cib) {
                let lines: [String] = (try? await run.lines(["drbdsetup", "events2", "--now", record.name])) ?? []
                let state: Set<Substring> = Set(lines.flatMap { $0.split(separator: " ") })
                guard state.contains("disk:UpToDate") else { continue }
                isPending = true
                // A connected copy may have been resynchronised, with the ban about to be removed.
                guard !state.contains("role:Primary"), !state.contains("connection:Connected") else { continue }
                do {
                    for volume in record.drbd?.volumes ?? [] {
                        try await run.succeed(["drbdsetup", "outdate", "\(volume.minor)"])
                    }
                    say(
                        "The peer of DRBD resource \(record.name) continues alone, so this copy was marked as outdated."
                    )
                } catch {
                    say("\(error)")
                }
            }
            guard isPending else { break }
            try await pause()
            cib = try await cluster.read()
        }
        return cib
    }

    /// The constraint names the node that has the current data.
    private func isBanned(_ record: GuestRecord, in cib: CIBReading) -> Bool {
        let id: String = "drbd-fence-by-handler-\(record.name)-\(record.resource)-drbd-clone"
        guard record.drbd != nil, let ban: XMLTree = cib.section("constraints").first(where: { $0["id"] == id }) else {
            return false
        }
        return !ban.descendants("expression").contains { $0["value"] == local }
    }
}
