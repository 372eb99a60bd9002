internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// This node's copy of a replicated database. Every answer comes from its files or from its server.
protocol DatabaseCopy: GenerationStore {
    var user: DatabaseUser { get }
    var dataDirectory: String { get }
    /// Its data directory holds a database.
    var hasData: Bool { get }
    /// A repair has begun to change its data, and has not finished.
    var isIncomplete: Bool { get }
    /// Pacemaker promotes it only if it has every acknowledged commit, whatever became of the old primary.
    var isSynchronous: Bool { get }
    /// Its resource agent refuses to start it, because it has been the primary.
    var isLocked: Bool { get }
    func isStopped() async -> Bool

    // For repairs.

    /// A new copy is ready, and has partly replaced the old one.
    var isBeingSwapped: Bool { get }
    /// Why it could not serve even if the operator accepted a loss; nil if it could.
    func promotionObstacle() async -> String?
    func inspect(_ situation: RepairSituation) async throws -> CopyState
    /// A step that was interrupted can be performed again.
    /// - Returns: what the operator has to be told.
    func perform(_ step: RejoinStep) async throws -> String?

    // For moves.

    /// The end of its log, right after its demotion.
    func finalPosition() async throws -> String
    /// Whether a promotion would include everything up to the `finalPosition` of another copy.
    func hasReached(_ position: String) async throws -> Bool
    /// Called after its start, after its promotion and before its demotion.
    func prepare(asPrimary: Bool) async throws

    /// Each prerequisite of the databases guide that this node does not meet.
    /// - Parameter peers: the other nodes on which the database runs.
    func unmetPrerequisites(on node: String, peers: [String]) async -> [Prerequisite]
}

extension DatabaseCopy {
    static var generationFile: String { "forewarn-generation" }
    static var behindFile: String { "forewarn-behind" }

    var id: String { user.id }
    var isSynchronous: Bool { false }
    var isLocked: Bool { false }
    var isOfUnknownOrigin: Bool { false }
    var isIncomplete: Bool { false }
    var isBeingSwapped: Bool { false }
    func prepare(asPrimary: Bool) async throws {}

    var generation: Generation? { Generation(text: text(of: Self.generationFile)) }
    var behind: Set<String> {
        Set(text(of: Self.behindFile)?.split(whereSeparator: \.isWhitespace).map(String.init) ?? [])
    }

    func store(_ generation: Generation) async throws { try await write(generation.text, to: Self.generationFile) }
    func store(behind: Set<String>) async throws {
        try await write(behind.sorted().joined(separator: " "), to: Self.behindFile)
    }

    private func text(of file: String) -> String? {
        (try? PrivateFile.read("\(dataDirectory)/\(file)", limit: 1 << 16)).map { String(decoding: $0, as: UTF8.self) }
    }

    /// A directory that is being filled stays as it is: the databases' own tools want it empty.
    private func write(_ line: String, to file: String) async throws {
        guard hasData, !isIncomplete else {
            throw OperationsError("\(id): \(dataDirectory) holds no complete database.")
        }
        try await user.write(line + "\n", to: "\(dataDirectory)/\(file)")
    }
}

enum DatabaseCopies {
    /// nil if the resource is no replicated database, or this node is not set up to run it.
    static func local(_ id: String, in cib: CIBReading) -> (any DatabaseCopy)? {
        guard let primitive: Resource = cib.resources[id],
            let kind: DatabaseKind = primitive.agent.database, kind.isGuarded
        else { return nil }
        let given: [String: String] = primitive.parameters
        return switch kind.engine {
        case .postgreSQL: PostgresLayout(primitive).flatMap { $0.isInstalled ? PostgresCopy($0) : nil }
        case .mariaDB: MariaDBServer.installed(id: id, parameters: given).map(MariaDBCopy.init)
        case .redis: RedisCopy(id: id, kind: kind, parameters: given, host: SystemHost())
        }
    }

    /// Root's keeper, which compares the record with this node's copy.
    static func keeper(_ cluster: ClusterAccess) -> SuccessionKeeper {
        SuccessionKeeper(cluster) { local($0, in: $1) }
    }
}
