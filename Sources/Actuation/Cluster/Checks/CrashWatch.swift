internal import HealthModel

/// Repeats the `CrashCheck` in the background when the cluster has changed, so that an observation never waits for it.
package actor CrashWatch {
    private static let shortestPause: Duration = .seconds(5)
    /// The pause after a check is this many times its length, which bounds the load on a cluster that keeps changing.
    private static let pauseFactor: Int = 20
    /// Unless the check itself takes longer.
    private static let longestPause: Duration = .seconds(30)
    private static let retryPause: Duration = .seconds(60)
    private static let unchecked: Check = Check(
        .crash, .unknown, affects: .crashRecovery, "crash recovery has not been checked yet",
        remedy: "The actuator has just started, and checks it once Pacemaker is idle.", isPassing: true,
        reason: .starting)

    private let runner: any CommandRunner
    private let clock: ActuatorClock
    /// How long `catchUp` waits.
    private let patience: Duration
    private let wakeUps: (stream: AsyncStream<Void>, continuation: AsyncStream<Void>.Continuation) =
        AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    /// The newest observation, until it has been checked.
    private var due: CrashCheck?
    private var busySince: MonotonicInstant?
    /// Of the newest observation that could be checked.
    private var latest: CrashCheck.Basis?
    /// What the newest observation showed without a simulation.
    private var evident: [Check] = []
    /// `basis` is nil after a failure.
    private var result: (basis: CrashCheck.Basis?, faults: [Check]) = (nil, [unchecked])
    /// One failure is retried before it is reported.
    private var hasFailed: Bool = false
    private var running: Task<Duration, Never>?
    private var lastLength: Duration = .zero

    init(runner: any CommandRunner, clock: ActuatorClock, patience: Duration = .seconds(1)) {
        (self.runner, self.clock, self.patience) = (runner, clock, patience)
    }

    /// Runs until cancelled, and is suspended while nothing changes.
    func run() async {
        for await _ in wakeUps.stream {
            while due != nil, !Task.isCancelled {
                let pause: Duration = await withTaskCancellationHandler(operation: { await check() }) {
                    Task { await self.running?.cancel() }
                }
                await clock.pause(pause)
            }
        }
    }

    /// Completes the faults of a new observation. A cluster in transition is checked only if that lasts, and
    /// not during a live migration, when Pacemaker counts the guest on two nodes.
    func observe(_ view: ClusterView, _ cib: CIBReading) -> [Check] {
        let all: [Check] = view.faults ?? []
        evident = all.filter { $0.code == .crash }
        due = nil
        busySince = view.transition == .active ? busySince ?? clock.now() : nil
        let isOverdue: Bool = busySince.map { $0.age(at: clock.now()) >= Self.longestPause } ?? false
        if view.transition == .idle
            || isOverdue && !view.resources.contains(where: { $0.nodes.count > 1 || $0.role == "Migrating" })
        {
            let check: CrashCheck = CrashCheck(cib: cib, view: view)
            latest = check.basis
            if latest != result.basis {
                due = check
                wakeUps.continuation.yield()
            }
        }
        return all.filter { $0.code != .crash } + faults
    }

    /// Checks what is due without the pause, because somebody may be about to rely on the result. Checks that fail, or
    /// take longer than the shortest pause, keep their pace.
    func catchUp() async {
        guard due != nil, !hasFailed, lastLength < Self.shortestPause else { return }
        let (ended, end) = AsyncStream<Void>.makeStream()
        Task {
            // One that was running already may be of an older observation.
            _ = await running?.value
            if !hasFailed { _ = await check() }
            end.finish()
        }
        await withTaskGroup { [patience] group in
            group.addTask { for await _ in ended {} }
            group.addTask { try? await Task.sleep(for: patience) }
            await group.next()
            group.cancelAll()
        }
    }

    /// Changes with the result.
    var state: String { faults.map { $0.cause + ($0.isPassing == true ? "?" : "") }.joined() }

    /// Until a change has been checked, the faults from before it stand.
    private var faults: [Check] {
        guard latest == nil || latest != result.basis else { return result.faults }
        return result.faults.filter { $0 != Self.unchecked || evident.isEmpty }.map { fault in
            // The copy that it waits for may have just returned.
            var outdated: Check = fault
            if fault.awaits != nil { outdated.isPassing = true }
            return outdated
        }
            + evident.filter { fault in !result.faults.contains { $0.subject == fault.subject } }
    }

    /// Checks the observation that is due, or joins the check that is running.
    /// - Returns: how long to wait before the next check.
    func check() async -> Duration {
        if running == nil, let due { running = Task { await run(due) } }
        return await running?.value ?? .zero
    }

    private func run(_ check: CrashCheck) async -> Duration {
        let start: MonotonicInstant = clock.now()
        var pause: Duration = Self.shortestPause
        do {
            result = (check.basis, try await check.faults(runner: runner))
            hasFailed = false
            if latest == result.basis { due = nil }
        } catch _ where !hasFailed {
            hasFailed = true
        } catch {
            let failure: Check = Check(
                .crash, .unknown, affects: .crashRecovery, "a crash cannot be simulated",
                detail: error.message,
                remedy: .doctor)
            (result, pause) = ((nil, [failure]), Self.retryPause)
        }
        (running, lastLength) = (nil, start.age(at: clock.now()))
        return max(pause, lastLength, min(lastLength * Self.pauseFactor, Self.longestPause))
    }
}
