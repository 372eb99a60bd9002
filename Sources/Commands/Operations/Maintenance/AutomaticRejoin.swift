internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// `forewarn rejoin --automatic`: one attempt to bring this node's database copies back. `RepairPolicy` decides when it
/// runs, and whether it is repeated. It discards nothing unless `forewarn recover` has brought an operator's yes.
package struct AutomaticRejoin {
    /// For a standby to start and connect, and for the lag resource to notice it.
    private static let connectionTime: Duration = .seconds(90)
    private static let retryPause: Duration = .seconds(10)

    private let cluster: ClusterAccess
    private let watch: StatusWatch
    private var console: Console { watch.console }

    package init(on node: LocalNode, socket: String) {
        cluster = node.cluster
        watch = StatusWatch(client: APIClient(socket: socket), console: Console())
    }

    /// - Returns: the exit code, which is 0 once the outcome is published.
    package func run() async -> Int32 {
        await watch.run("rejoin") {
            let (local, cib): (String, CIBReading) = (try await cluster.localName(), try await cluster.read())
            let request: String? = cib.transientAttributes(of: local)[RejoinRecord.requestAttribute]
            let attempts: Int =
                request == nil ? (cib.rejoinRecord(of: local)?.attempts ?? 0) + 1 : RejoinRecord.attemptLimit
            try await publish(RejoinRecord(.running, attempts: attempts, "It was interrupted."), of: local)
            if request != nil { try await cluster.deleteTransient(RejoinRecord.requestAttribute, of: local) }
            do {
                if try await MaintenanceLock.holding(console, { try await repair(local, request: request) }) {
                    try await awaitReturn(of: local)
                }
                try await cluster.deleteTransient(RejoinRecord.attribute, of: local)
            } catch let missing as Consent.Missing {
                console.say(missing.question.text, label: "Not done without an operator: ")
                try await publish(missing.question, of: local)
            } catch {
                console.say("\(error)", label: "Attempt \(attempts) failed: ")
                let isLast: Bool = attempts >= RejoinRecord.attemptLimit
                let cause: String = Printable.clean("\(error)", limit: 400)
                try await publish(RejoinRecord(isLast ? .failed : .due, attempts: attempts, cause), of: local)
                if !isLast { try await Task.sleep(for: Self.retryPause) }
            }
            return 0
        }
    }

    private func publish(_ record: RejoinRecord, of local: String) async throws {
        try await cluster.setTransient(RejoinRecord.attribute, to: record.attributeValue, of: local)
    }

    /// - Returns: whether it changed anything.
    private func repair(_ local: String, request: String?) async throws -> Bool {
        // An operator's command may have held the lock.
        guard !CopyNeeds(try await cluster.read()).on(local).isEmpty else { return false }
        let consent: Consent = .recorded(request)
        let databases: DatabaseRejoin = DatabaseRejoin(
            local: local, console: console, consent: consent, cluster: cluster, isRequested: request != nil)
        let isSwapped: Bool = try await databases.finishSwaps()
        let isRestarted: Bool = try await PrimaryRestart(
            local: local, console: console, consent: consent, cluster: cluster
        )
        .run(overrides: false)
        return try await databases.run([.postgreSQL, .mariaDB, .redis]) || isRestarted || isSwapped
    }

    /// A replica that is connected but still catching up needs no further attempt.
    private func awaitReturn(of local: String) async throws {
        _ = try await cluster.waitUntilIdle(seconds: 120)
        _ = try? await watch.wait(Self.connectionTime, remedy: "") { status in
            let cib: CIBReading = try await cluster.read()
            let hasFailed: Bool = CopyNeeds(cib).on(local).contains {
                cib.transientAttributes(of: local)["fail-count-\($0.resource)#start_0"] != nil
            }
            return hasFailed || cib.isInStandby(local) ? nil : MaintenanceCheck.pendingReturn(of: local, in: status)
        }
        guard let need: CopyNeeds.Need = CopyNeeds(try await cluster.read()).on(local).first else { return }
        throw OperationsError("\(need.resource) does not start or connect on \(local). See its log and crm_mon -1rf.")
    }
}
