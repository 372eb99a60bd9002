internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// This node's copy of a replicated Redis or Valkey resource. The server copies its primary by itself.
struct RedisCopy: DatabaseCopy {
    let user: DatabaseUser
    let dataDirectory: String
    private let name: String
    private let client: String
    private let socket: String
    private let configuration: RedisConfiguration

    /// nil on a node without its configuration file.
    init?(id: String, kind: DatabaseKind, parameters: [String: String], host: any DatabaseHost) {
        name = kind.rawValue
        let standard: String = FileName.exists("/etc/\(name).conf") ? "/etc/\(name).conf" : "/etc/\(name)/\(name).conf"
        let (file, runtime): (String, String) = (
            parameters["config"] ?? standard, parameters["rundir"] ?? "/var/run/\(name)"
        )
        guard FileName.exists(file) else { return nil }
        user = DatabaseUser(id: id, name: parameters["user"] ?? name, host: host)
        client = parameters["client_bin"] ?? "/usr/bin/\(name)-cli"
        socket = "\(runtime)/\(parameters["socket_name"] ?? "\(name).sock")"
        configuration = RedisConfiguration(file)
        // The resource agent starts the server in its runtime folder.
        dataDirectory = configuration["dir"].map { $0.hasPrefix("/") ? $0 : "\(runtime)/\($0)" } ?? runtime
    }

    var hasData: Bool { FileName.exists(dataDirectory) }

    func isStopped() async -> Bool { (try? await info("replication")) == nil }

    func finalPosition() async throws -> String {
        let info: [String: String] = try await info("replication")
        return "\(info["master_replid"] ?? ""):\(info["master_repl_offset"] ?? "")"
    }

    func hasReached(_ position: String) async throws -> Bool {
        let (info, parts): ([String: String], [Substring]) = (
            try await info("replication"), position.split(separator: ":")
        )
        guard parts.count == 2, let wanted: Int = Int(parts[1]) else { return false }
        return info["master_replid"]?[...] == parts[0] && info["master_repl_offset"].flatMap { Int($0) } ?? -1 >= wanted
    }

    func promotionObstacle() async -> String? { nil }

    func inspect(_ situation: RepairSituation) async throws -> CopyState {
        guard situation.succession.generation != nil, situation.succession.isUnknown(generation) else {
            return CopyState(need: .nothing)
        }
        return CopyState(
            need: .release, loss: .unknown,
            text:
                "\(id): \(situation.local) has a history that the primary on \(situation.primary) does not share. Starting it overwrites "
                + "what only it has, although clients were told that it is stored. To keep that, copy \(dataDirectory) first."
        )
    }

    /// Its generation is all that keeps it from starting.
    func perform(_ step: RejoinStep) async throws -> String? {
        guard step == .release else { throw OperationsError("\(id): \(name) has no such step.") }
        return nil
    }

    func unmetPrerequisites(on node: String, peers: [String]) async -> [Prerequisite] {
        var list: Prerequisites = Prerequisites()
        list.require(
            configuration["bind"].map(Prerequisites.isReachable) ?? true, "bind",
            "It accepts no connection from other nodes. Set bind, and restart it.")
        list.require(
            configuration["requirepass"] == configuration["masterauth"] ?? configuration["primaryauth"], "masterauth",
            "It could not log in to a primary. Set the same password as requirepass and masterauth.")
        let isLogging: Bool = (try? await info("persistence"))?["aof_enabled"] != "0"
        list.require(
            configuration["appendonly"]?.lowercased() == "yes" && isLogging, "appendonly",
            "A power cut of both nodes loses everything since its last snapshot. Run CONFIG SET appendonly yes, and set that in its configuration."
        )
        list.require(
            configuration["appendfsync"]?.lowercased() != "no", "appendfsync",
            "A power cut of both nodes can lose half a minute. Set appendfsync to everysec or always.")
        await list.requireDisabled([name, "\(name)-server"], host: user.host)
        return list.unmet
    }

    /// The password goes through standard input, which no other user can read.
    private func info(_ section: String) async throws -> [String: String] {
        let login: String = configuration.asWritten("requirepass").map { "AUTH \($0)\n" } ?? ""
        let text: String = try await user.output(
            [client, "-s", socket], input: "\(login)INFO \(section)\n", deadline: .seconds(10))
        let pairs: [[Substring]] = text.split(whereSeparator: \.isNewline).map {
            $0.split(separator: ":", maxSplits: 1)
        }
        guard text.lowercased().contains("# \(section)") else {
            throw OperationsError("\(id): \(name) does not answer.")
        }
        return pairs.filter { $0.count == 2 }.reduce(into: [:]) { $0[String($1[0])] = String($1[1]) }
    }
}
