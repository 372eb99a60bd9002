/// A virtual machine under a `VirtualDomain` resource: how Pacemaker would move it, and whether other nodes can take it.
package struct GuestView: Codable, Equatable, Sendable {
    /// What another node's libvirt reports about taking the guest.
    package enum Readiness: Codable, Equatable, Sendable {
        case ready
        /// The cause and the remedy, for an operator.
        case notReady(String)
        /// The check has no current result; the text says why.
        case unknown(String)
    }

    package var resource: String
    /// The timeouts of `migrate_to` and `migrate_from` together; nil without `allow-migrate`.
    package var migrationTimeout: Duration?
    /// Set if a failed `migrate_to` would stop the guest: the command that makes it block instead.
    package var unsafeMigrationRemedy: String?
    /// Set while a failed `migrate_to` blocks the guest on its source: the agent's exit reason.
    package var failedMigration: String?
    /// By node, without the one it runs on. A node whose version of Forewarn has no such check has no entry.
    package var readiness: [String: Readiness]

    package init(
        resource: String, migrationTimeout: Duration? = nil, unsafeMigrationRemedy: String? = nil,
        failedMigration: String? = nil, readiness: [String: Readiness] = [:]
    ) {
        self.resource = resource
        self.migrationTimeout = migrationTimeout
        self.unsafeMigrationRemedy = unsafeMigrationRemedy
        self.failedMigration = failedMigration
        self.readiness = readiness
    }
}
