internal import AgentAPI
internal import Cluster
internal import HealthModel

/// `forewarn rehearse`: raises the test fault, and prints what follows until the cluster is as protected as before.
package final class FailureRehearsal {
    /// For a notification, and for a move that a safety check holds back.
    private static let patience: Duration = .seconds(60)

    private let cluster: ClusterAccess
    private let watch: StatusWatch
    private let lease: TestFaultLease
    private let timeout: Duration
    private var start: ContinuousClock.Instant = .now
    private var deliveries: DeliveryWatch = DeliveryWatch(nil)
    private var hasMoved: Bool = false
    private var longestGap: Duration?
    private var failures: [String] = []

    private var console: Console { watch.console }
    private var elapsed: Duration { .now - start }

    package init(on node: LocalNode, socket: String, timeout: Duration) {
        (cluster, self.timeout) = (node.cluster, timeout)
        watch = StatusWatch(client: APIClient(socket: socket), console: Console())
        lease = TestFaultLease(watch.client)
    }

    /// - Returns: the exit code.
    package func run() async -> Int32 {
        await watch.run("rehearse") {
            let before: StatusDocument = try await ready()
            deliveries = DeliveryWatch(before.notifications)
            if let silence: String = deliveries.silence { failures.append("Nobody was notified, because \(silence).") }
            let moves: Bool = before.standalone != true && before.mode == .act
            let gaps: ServiceGaps? = moves ? ServiceGaps(leaving: before.node, try await cluster.resources()) : nil
            start = .now
            try await lease.begin()
            InterruptNotice.set(["Interrupted. The test fault ends within \(DurationText.format(TestFault.lease))."])
            note("Raised a test fault on \(before.node) (mode: \(before.mode))")
            if let gaps {
                await followMove(gaps)
                if hasMoved { await waitUntilRecorded(by: returnMove(to: before.node)) }
            } else if before.standalone != true {
                await followDecision()
            }
            await wait(Self.patience) { [self] _ in deliveries.isSettled(afterEnd: false) }
            await lease.end()
            InterruptNotice.clear()
            if let loss: String = await lease.loss {
                throw OperationsError("The rehearsal has ended early, because \(loss). See forewarn status.")
            }
            note("Ended the test fault")
            await followReturn(to: before)
            return try await conclude(before)
        }
    }

    private func ready() async throws -> StatusDocument {
        let status: StatusDocument = try await watch.client.status()
        if let reason: Protection.Reason = Protection(status).reasons.first {
            throw OperationsError("A rehearsal needs a cluster that is ready to fail over, but \(reason.message)")
        }
        if let nodes: [String] = status.recovering {
            throw OperationsError(
                "\(nodes.listed) was repaired only a short time ago. Wait, or run forewarn clear there.")
        }
        return status
    }

    // MARK: - Stages

    private func followMove(_ initial: ServiceGaps) async {
        var gaps: ServiceGaps = initial
        var (checkedAt, blockedAt): (Duration, Duration?) = (.zero, nil)
        var obstacle: String = "It did not finish within \(DurationText.format(timeout))."
        while !gaps.remaining.isEmpty, elapsed < timeout, await lease.loss == nil {
            let asked: Duration = elapsed
            if let resources: [ResourceView] = try? await cluster.resources() {
                for arrival in gaps.observe(resources, in: asked...elapsed) {
                    hasMoved = true
                    let gap: String = arrival.gap.map { "after a gap of \(Self.words($0))" } ?? "by live migration"
                    note("\(arrival.resource) runs on \(arrival.node), \(gap)")
                }
            }
            if elapsed > checkedAt + .seconds(1), let status: StatusDocument = await status(isCurrent: false) {
                checkedAt = elapsed
                let block: Alarm? = FaultResponse(status).blocks.first
                blockedAt = block == nil ? nil : blockedAt ?? elapsed
                if let block, let blockedAt, elapsed > blockedAt + Self.patience / 2 {
                    obstacle = block.brief ?? block.message
                    break
                }
            }
            try? await Task.sleep(for: .milliseconds(100))
        }
        longestGap = gaps.longest
        if initial.remaining.isEmpty { note("This node runs no service, so nothing moves") }
        if !gaps.remaining.isEmpty { failures.append("\(gaps.remaining.listed) did not move. \(obstacle)") }
    }

    /// The new node records where its resources came from only if it sees this node evacuated.
    private func waitUntilRecorded(by move: ReturnMove) async {
        let end: Duration = elapsed + Self.patience / 2
        while elapsed < end, await lease.loss == nil, await !move.isKnown {
            _ = await status(isCurrent: false)
            try? await Task.sleep(for: .milliseconds(500))
        }
    }

    private func returnMove(to home: String) -> ReturnMove { ReturnMove(home: home, watch: watch, cluster: cluster) }

    private func followDecision() async {
        let last: StatusDocument? = await wait(Self.patience / 2) {
            $0.unmadeMoves != nil || $0.workload(on: $0.node).isEmpty
        }
        if let last, last.workload(on: last.node).isEmpty {
            note("This node runs no service, so nothing would move")
        } else if let moves: String = last?.unmadeMoves {
            note("Shadow mode moves nothing. In mode act, \(moves)")
        } else {
            failures.append("In mode act, nothing would move: \(last?.decision.reason ?? "forewarnd does not answer").")
        }
    }

    private func followReturn(to before: StatusDocument) async {
        func isBack(_ status: StatusDocument) -> Bool {
            Protection(status).state == Protection(before).state && status.recovering == nil && status.rehearsal == nil
                && [.observe, .avoid].contains(status.rung)
        }
        let last: StatusDocument? = await wait(timeout) {
            isBack($0) || $0.health == .red || $0.hold != nil || $0.peer.contains { $0.held == true }
        }
        guard let last, isBack(last) else {
            let reason: String? = last.flatMap { Protection($0).reasons.first?.message ?? $0.decision.reason }
            return failures.append(
                "The cluster is not as protected as before: \(reason ?? "forewarnd does not answer.")")
        }
        if before.standalone != true { note("The cluster is \(Protection(last).label) again") }
        await wait(Self.patience) { [self] _ in deliveries.isSettled(afterEnd: true) }
        failures += deliveries.failures
    }

    private func conclude(_ before: StatusDocument) async throws -> Int32 {
        console.output.line("")
        for failure in failures { console.say(failure, label: "FAILED: ") }
        if failures.isEmpty {
            console.say(
                "The rehearsal has passed." + (longestGap.map { " The longest gap was \(Self.words($0))." } ?? ""))
        }
        if hasMoved { try await returnMove(to: before.node).offer(isConfirmed: false) }
        return failures.isEmpty ? 0 : 1
    }

    // MARK: - Following

    /// Ends early if the test fault is lost.
    /// - Returns: the last status.
    @discardableResult
    private func wait(_ limit: Duration, until isDone: (StatusDocument) -> Bool) async -> StatusDocument? {
        let end: Duration = elapsed + limit
        var last: StatusDocument?
        while elapsed < end, await lease.loss == nil {
            last = await status(isCurrent: true) ?? last
            if last.map(isDone) == true { break }
            try? await Task.sleep(for: .milliseconds(500))
        }
        return last
    }

    /// - Parameter isCurrent: it may wait for Pacemaker, which would blur the gaps.
    private func status(isCurrent: Bool) async -> StatusDocument? {
        let status: StatusDocument? = try? await isCurrent ? watch.client.status() : watch.client.knownStatus()
        deliveries.observe(status?.notifications).forEach(note)
        return status
    }

    private func note(_ text: String) {
        let time: String = Self.words(elapsed)
        console.say(text, label: String(repeating: " ", count: max(0, 7 - time.count)) + time + "  ")
    }

    private static func words(_ duration: Duration) -> String {
        let tenths: Int64 = (duration.wholeMilliseconds + 99) / 100
        return "\(tenths / 10).\(tenths % 10) s"
    }
}
