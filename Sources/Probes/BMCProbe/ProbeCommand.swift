internal import HealthModel
internal import LinuxAccess
package import ProbeRuntime

/// What `forewarn-probe bmc` does.
package struct ProbeCommand: Sendable {
    package var target: BMCTarget
    /// For one pass.
    package var deadline: Duration
    /// From the beginning of one pass over everything to the beginning of the next, at most.
    package var interval: Duration
    /// To the BMC, at most.
    package var requestsPerMinute: Int
    /// The daemon's socket.
    package var socketPath: String
    /// How many sweeps the daemon needs to confirm what it sees.
    package var settlingSweeps: Int = 3
    /// Of the BMC's device, in band.
    package var events: @Sendable () -> AsyncStream<SenseWake> = { AsyncStream { $0.finish() } }

    package init(
        target: BMCTarget, deadline: Duration, interval: Duration, requestsPerMinute: Int, socketPath: String
    ) {
        self.requestsPerMinute = requestsPerMinute
        self.target = target
        self.deadline = deadline
        self.interval = interval
        self.socketPath = socketPath
    }

    /// Longest wait at the end for a session to be closed.
    private static let farewell = Duration.seconds(3)

    /// One pass, or several, to standard output; ended by SIGTERM and SIGINT.
    ///
    /// - Returns: the exit code, that of the last pass, or 128 and the signal's number.
    package func once(pretty: Bool, passes: Int = 1) async -> Int32 {
        ProbeCommand.harden()
        do throws(BMCError) {
            var target = target
            let directory = try SDRCacheDirectory(preferred: target.cacheDirectory)
            target.cacheDirectory = directory.path
            let probe = try BMCProbe(target, deadline: deadline)
            // Before the first session is opened.
            let terminations = ProcessSignals.terminations()
            let (codes, continuation) = AsyncStream.makeStream(of: Int32.self)
            let work = Task { continuation.yield(await ProbeCommand.read(probe, pretty: pretty, passes: passes)) }
            let signals = Task { for await number in terminations { continuation.yield(128 + number) } }
            var code = ProbeExit.success
            for await first in codes {
                code = first
                break
            }
            work.cancel()
            signals.cancel()
            await probe.stop(within: ProbeCommand.farewell)
            directory.remove(target: target)
            return code
        } catch {
            StandardError.log(error.message)
            return ProbeExit.of(error.code)
        }
    }

    /// Its memory holds a password: no core dump. Reading goes on where the kernel refuses.
    private static func harden() {
        do throws(SystemCallError) {
            try Hardening.apply()
        } catch {
            StandardError.log(error.description)
        }
    }

    private static func read(_ probe: BMCProbe, pretty: Bool, passes: Int) async -> Int32 {
        var code = ProbeExit.success
        for _ in 0..<passes {
            let report = await probe.report()
            guard !Task.isCancelled else { break }
            await probe.delivered()
            // The encoder refuses numbers that are not finite, and a report has none.
            let line = (try? report.line()).map { String(decoding: $0, as: UTF8.self) } ?? ""
            guard StandardOutput.line(pretty ? report.pretty() : line) == 0 else { return StandardOutput.failure }
            code = ProbeExit.of(report.outcome)
        }
        return code
    }

    /// Polls until SIGTERM or SIGINT.
    ///
    /// - Returns: the exit code.
    package func serve() async -> Int32 {
        do throws(BMCError) {
            ProbeCommand.harden()
            let probe = try BMCProbe(
                target, deadline: deadline, interval: interval, requestsPerMinute: requestsPerMinute,
                settlingSweeps: settlingSweeps, isService: true, events: events)
            if let warning = budgetWarning { StandardError.log(warning) }
            await ProbeCommand.service(probe, deadline: deadline, socketPath: socketPath)
                .serve(farewell: ProbeCommand.farewell)
            await probe.stop(within: ProbeCommand.farewell)
            return ProbeExit.success
        } catch {
            return await ProbeCommand.giveUp(error, socketPath: socketPath)
        }
    }

    /// Says why the probe cannot begin; also to the daemon, because a person looks at `forewarn status` first.
    ///
    /// - Parameter socketPath: nil for a look by hand, which is not the daemon's business.
    /// - Returns: the exit code.
    package static func giveUp(_ error: BMCError, socketPath: String?) async -> Int32 {
        StandardError.log(error.message)
        // A daemon that is not there hears it at the service's next start.
        if let socketPath, let daemon = try? await UnixConnection.connect(path: socketPath) {
            let report = ProbeReport(
                probe: BMCProbe.name, source: "[bmc]", sequence: 1, observedAt: MonotonicClock.now(),
                wallTime: WallClock.now(), durationMilliseconds: 0,
                outcome: ProbeOutcome(status: .failed, code: error.code.rawValue, message: error.message), readings: [])
            try? await daemon.send(line: report.line())
            daemon.close()
        }
        return ProbeExit.of(error.code)
    }

    /// A budget that does while the cache holds may not on the day on which the BMC gets new firmware.
    var budgetWarning: String? {
        let cost = BMCCost(isLAN: target.isLAN)
        let cache = SDRCacheFile(path: target.cachePath)
        guard let records = cache?.recordCount() else { return nil }
        let needed = cost.inquiry + cost.fetching(records)
        guard needed > requestsPerMinute else { return nil }
        return
            "When the sensor data records of the BMC change, its sensors can no longer be read within the budget: raise "
            + "bmc.requests_per_minute to \(needed) or more."
    }

    /// The probe keeps its own deadline and says what it was about; the service's is there for a bug. Before a pass the
    /// probe may wait for its budget as long as for the pass itself.
    static func service(
        _ probe: BMCProbe, deadline: Duration, socketPath: String,
        log: @escaping @Sendable (String) -> Void = { StandardError.log($0) }
    ) -> SenseService {
        let limits = SenseLimits(shortest: .zero, longest: probe.pace.longest, deadline: deadline * 2 + .seconds(5))
        return SenseService([SenseRunner(probe, limits: limits, log: log)], socketPath: socketPath, log: log)
    }
}

/// sysexits.h.
package enum ProbeExit {
    package static let success: Int32 = 0
    /// EX_UNAVAILABLE: the BMC could not be read.
    package static let unavailable: Int32 = 69
    /// EX_NOPERM.
    package static let permission: Int32 = 77
    /// EX_CONFIG.
    package static let configuration: Int32 = 78

    static func of(_ outcome: ProbeOutcome) -> Int32 {
        guard outcome.status == .failed else { return success }
        return of(BMCError.Code(rawValue: outcome.code ?? ""))
    }

    package static func of(_ code: BMCError.Code) -> Int32 {
        switch code {
        case .permission: permission
        case .configuration: configuration
        default: unavailable
        }
    }
}
