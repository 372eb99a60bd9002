/// The resource agents of replicated databases, by their type, and what Forewarn has to know about each.
package enum DatabaseKind: String, CaseIterable, Sendable {
    case pgsql, pgsqlms, mysql, redis, valkey, mariadb, galera

    package enum Engine: Sendable { case postgreSQL, mariaDB, redis }

    /// The provider of the agents that run a stock agent, and check each start and promotion first.
    package static let guardProvider: String = "forewarn"

    package init?(type: String?) { self.init(rawValue: type ?? "") }

    package var engine: Engine {
        switch self {
        case .pgsql, .pgsqlms: .postgreSQL
        case .mysql, .mariadb, .galera: .mariaDB
        case .redis, .valkey: .redis
        }
    }

    /// Forewarn ships an agent of this type, and can repair its copies. The other two choose their primaries themselves.
    package var isGuarded: Bool { self != .mariadb && self != .galera }

    /// The agent compares the copies, or waits for the replica, in Pacemaker's notifications.
    package var needsNotify: Bool { self != .galera }

    /// In one transition, Pacemaker stops the old primary before it promotes the new one, and clients wait for that stop
    /// too. The other agents stop a primary when they demote it, or stop it in no time.
    package var handsOverFirst: Bool { self == .mysql || self == .mariadb }

    /// A copy that starts beside a primary replaces its data with the primary's, without asking.
    package var overwritesAtStart: Bool { engine == .redis }
}
