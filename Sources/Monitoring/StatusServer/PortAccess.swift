internal import AgentAPI
internal import Glibc
internal import LinuxAccess
internal import NIOCore
internal import WebServing

/// Gives the users of this host no more through the port than the daemon's sockets would. Other hosts reach the port only
/// where `monitor.listen` offers it to them.
struct PortAccess: Sendable {
    private let members: GroupMembers
    /// The monitor's own user has the read-only socket.
    private let users: Set<UInt32> = [0, geteuid()]

    /// - Parameter groups: those whose members may read.
    init(groups: [String]) { members = GroupMembers(groups: groups) }

    /// nil if the client may read.
    func refusal(of request: WebRequest) async -> String? {
        let unknown: String =
            "The user of this connection cannot be identified. Connect directly, without address translation, "
            + "and check that the kernel has the module tcp_diag."
        guard let client: SocketAddress = request.client, let server: SocketAddress = request.server else {
            return unknown
        }
        switch SocketOwner(client: client, server: server) {
        case .unknown: return unknown
        case .absent: return Self.isElsewhere(client, server) ? nil : unknown
        case .user(let user): return users.contains(user) ? nil : await members.refusal(of: user)
        }
    }

    /// The kernel does not find a local socket that is bound to a device, or whose connection was translated.
    private static func isElsewhere(_ client: SocketAddress, _ server: SocketAddress) -> Bool {
        guard !client.isLoopback, !server.isLoopback, client.host != server.host,
            let devices = try? System.enumerateDevices()
        else {
            return false
        }
        return !devices.contains { $0.address?.host == client.host }
    }
}

/// The user database, on a queue of its own because a directory service may block.
private actor GroupMembers {
    private let groups: [String]
    private let executor: QueueExecutor = QueueExecutor(label: "forewarn.web.users")

    nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    init(groups: [String]) { self.groups = groups }

    func refusal(of user: UInt32) -> String? {
        // Its client has gone while an earlier lookup blocked.
        guard !Task.isCancelled else { return "The user database does not answer." }
        guard let name: String = UserDatabase.name(ofUser: user) else {
            return "User \(user) has no account on this node. Connect as root or a member of \(ReadAccess.group)."
        }
        let own: [UInt32] = Self.groups(of: name)
        guard !groups.contains(where: { (try? UserDatabase.gid(named: $0)).map(own.contains) == true }) else {
            return nil
        }
        return
            "User \(name) may read only /metrics. To allow more, run usermod -aG \(ReadAccess.group) \(name) on this node."
    }

    private static func groups(of name: String) -> [UInt32] {
        guard let primary: UInt32 = try? UserDatabase.primaryGroup(ofUser: name) else { return [] }
        // NGROUPS_MAX, credentials(7).
        var groups: [UInt32] = [UInt32](repeating: 0, count: 65536)
        var count: Int32 = Int32(groups.count)
        return getgrouplist(name, primary, &groups, &count) < 0 ? [] : Array(groups.prefix(Int(count)))
    }
}
