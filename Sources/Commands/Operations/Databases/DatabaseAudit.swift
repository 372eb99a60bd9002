internal import Cluster
internal import HealthModel

/// The part of `check-host` and doctor that looks at this node's databases.
struct DatabaseAudit {
    let cib: CIBReading
    let local: String

    static func unreadable(_ id: String, on node: String) -> String {
        "\(id) on \(node): Forewarn does not find its configuration file or its programs, so it cannot check a promotion. "
            + "Check the resource's parameters. For the mysql agent it needs MariaDB, at /usr/sbin/mariadbd."
    }

    func diagnoses() async -> [Check] {
        var found: [Check] = []
        for record in SuccessionRecord.databases(in: cib) {
            let (id, copy): (String, (any DatabaseCopy)?) = (
                record.resource, DatabaseCopies.local(record.resource, in: cib)
            )
            guard cib.isReplicated(id) else { continue }
            if copy == nil, [.promoted, .unpromoted].contains(record.instances[local]) {
                let text: String = Self.unreadable(id, on: local)
                found.append(Check(.fail, .databaseSetting, "\(id)@installation", text, affects: .crashRecovery))
            } else if !record.isGuarded {
                found.append(HostFault.stockAgent(of: id))
            }
            guard let copy, cib.isConfigured(id, on: local) else { continue }
            let peers: [String] = record.instances.filter { $0 != local && [.promoted, .unpromoted].contains($1) }.keys
                .sorted()
            found += await copy.unmetPrerequisites(on: local, peers: peers).map { diagnosis($0, of: id) }
        }
        for primitive in cib.primitives where primitive.agent.database == .galera {
            let id: String = primitive.id
            guard cib.isConfigured(id, on: local),
                let server = MariaDBServer.installed(id: id, parameters: primitive.parameters)
            else { continue }
            found += await MariaDBPrerequisites(server: server).unmetForGalera().map { diagnosis($0, of: id) }
        }
        return found
    }

    /// A copy whose server is stopped has no resource agent that would tell it of a promotion.
    func storeGenerations(_ cluster: ClusterAccess) async throws {
        for record in SuccessionRecord.databases(in: cib) where record.isGuarded {
            try await DatabaseCopies.keeper(cluster).record(.seen, of: record.resource, on: local)
        }
    }

    private func diagnosis(_ unmet: Prerequisite, of id: String) -> Check {
        Check(
            unmet.isWarning ? .warn : .fail, .databaseSetting, "\(id)@\(unmet.name)",
            "\(id) on \(local): \(unmet.text)", affects: .crashRecovery)
    }
}

extension CIBReading {
    /// It is promotable, and its agent replicates it. A plain clone of a database has no primary.
    func isReplicated(_ id: String) -> Bool {
        SuccessionRecord(of: id, in: self).map { resources[$0.clone]?.isPromotable == true } == true
    }
}
