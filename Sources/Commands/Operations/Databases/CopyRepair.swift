internal import HealthModel

/// The cluster's part in the repair of one copy.
protocol RepairSite: Sendable {
    /// The node on which the database is promoted, if there is quorum.
    func primary() async throws -> String?
    /// Has Pacemaker stop the copy, and keep it stopped; or lets it start again.
    func keepStopped(_ isStopped: Bool) async throws
    func generation() async throws -> Generation?
}

/// Carries out the plan for one copy. It can be interrupted anywhere, and the next run goes on from what is on disk.
struct CopyRepair {
    let copy: any DatabaseCopy
    let site: any RepairSite
    let consent: Consent
    let say: (String) -> Void
    /// How often a step that reads from the primary looks whether that still is one.
    var watchInterval: Duration = .seconds(2)

    /// The new copy is complete and consent was given, so this needs neither a primary nor a question.
    /// - Returns: whether a swap had been interrupted.
    func finishSwap() async throws -> Bool {
        guard copy.isBeingSwapped else { return false }
        say("\(copy.id): an interrupted repair has left a complete new copy, which is now put in place.")
        try await stop()
        try await perform(RejoinPlan(CopyState(need: .finishSwap)), from: nil)
        return true
    }

    /// - Returns: whether it changed anything.
    func run(_ situation: RepairSituation) async throws -> Bool {
        var state: CopyState = try await copy.inspect(situation)
        guard state.need != .nothing else { return false }
        try announce(state)
        do {
            try await requirePrimary(situation.primary)
            if RejoinPlan(state).needsStoppedServer, try await stop(), state.loss == .none {
                // A running server may have received something since.
                let earlier: CopyState = state
                state = try await copy.inspect(situation)
                if state != earlier, state.need != .nothing { try announce(state) }
            }
            try await perform(RejoinPlan(state), from: situation.primary)
        } catch {
            if !copy.isIncomplete { try? await site.keepStopped(false) }
            throw error
        }
        return true
    }

    private func announce(_ state: CopyState) throws {
        if RejoinPlan(state).needsConsent { try consent.require(for: state.text) } else { say(state.text) }
    }

    /// - Returns: whether the server was running.
    @discardableResult
    private func stop() async throws -> Bool {
        let wasRunning: Bool = await !copy.isStopped()
        if wasRunning || !copy.isLocked { try await site.keepStopped(true) }
        guard await copy.isStopped() else {
            throw OperationsError(
                "\(copy.id) has not stopped on this node, so its data was not changed. See crm_mon -1rf.")
        }
        return wasRunning
    }

    private func requirePrimary(_ node: String) async throws {
        guard try await site.primary() == node else { throw Self.loss(of: node, copy.id) }
    }

    private func perform(_ plan: RejoinPlan, from primary: String?) async throws {
        for step in plan.steps {
            // Its data now descends from the primary's.
            if step == .release, let generation: Generation = try await site.generation(),
                primary.map({ $0 == generation.primary }) == true
            {
                try await copy.store(generation)
            }
            do {
                let source: String? = step.readsPrimary ? primary : nil
                if let news: String = try await perform(step, whileRunning: source) { say(news) }
            } catch {
                let state: String =
                    copy.isIncomplete
                    ? "The copy on this node is incomplete, and is neither started nor promoted."
                    : "The data on this node is intact."
                throw OperationsError("\(error) \(state) Correct the cause, and run forewarn rejoin again.")
            }
        }
        try await site.keepStopped(false)
    }

    /// The databases' tools wait for hours on a server that has lost power.
    private func perform(_ step: RejoinStep, whileRunning primary: String?) async throws -> String? {
        guard let primary else { return try await copy.perform(step) }
        return try await withThrowingTaskGroup(of: String?.self) { [copy, site, watchInterval] group in
            group.addTask { try await copy.perform(step) }
            group.addTask {
                while true {
                    try await Task.sleep(for: watchInterval)
                    let now: Result<String?, any Error>
                    do { now = .success(try await site.primary()) } catch { now = .failure(error) }
                    // A reading that fails says nothing about the primary.
                    if case .success(let node) = now, node != primary { throw Self.loss(of: primary, copy.id) }
                }
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }

    private static func loss(of primary: String, _ id: String) -> OperationsError {
        OperationsError("\(id): \(primary) is no longer the primary.")
    }
}
