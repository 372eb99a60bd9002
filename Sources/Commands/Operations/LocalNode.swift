internal import Cluster
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// The cluster software on this machine. Each command receives one.
package struct LocalNode: Sendable {
    let runner: SubprocessRunner = SystemProgram.runner

    package init() {}

    var cluster: ClusterAccess { ClusterAccess(runner: runner) }

    var corosync: CorosyncSection? {
        (try? TextFile.read(CorosyncSection.standardPath)).map { CorosyncSection(String(decoding: $0, as: UTF8.self)) }
    }

    var corosyncNames: [String] { corosync?.sections("nodelist", "node").compactMap { $0["name"] } ?? [] }

    /// Debian's default corosync.conf lists one node.
    var hasPeers: Bool { corosync?.sections("nodelist", "node").count ?? 0 > 1 }

    static func requireRoot(for command: String) throws(OperationsError) {
        guard geteuid() != 0 else { return }
        throw OperationsError("forewarn \(command) needs root to access the cluster and the BMCs. Run it with sudo.")
    }

    /// nil if Pacemaker is not running.
    func readCIB() async throws -> CIBReading? {
        do {
            return try await cluster.read()
        } catch {
            guard error.code == .noCluster else { throw error }
            return nil
        }
    }

    /// Asks the running Corosync: one that has not reloaded its file still gives both sides of a split quorum.
    func usesQuorumDevice() async -> Bool {
        guard TotemTimes.read().hasQuorumDevice else { return false }
        return await cluster.quorumDeviceVotes()
    }
}
