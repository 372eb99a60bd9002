internal import PowerControl

/// `forewarn bmc reset`: restarts this server's BMC and waits for it.
package struct BMCReset {
    /// Returns whether the BMC acknowledged the command.
    let send: () throws -> Bool
    let isReady: () -> Bool
    let timeout: Duration
    /// A BMC goes on answering while it shuts down.
    var shutdownTime: Duration = .seconds(30)
    var interval: Duration = .seconds(1)

    package func run(tell: (String) -> Void) async throws {
        tell("Resetting the BMC. The server keeps running, but cannot be fenced through its BMC until that is back.")
        let isAcknowledged: Bool = try send()
        let start: ContinuousClock.Instant = .now
        tell(
            "The BMC \(isAcknowledged ? "accepted" : "did not acknowledge") the reset. Waiting up to \(timeout.components.seconds) s."
        )
        while isReady() {
            guard .now < start + min(shutdownTime, timeout) else {
                guard !isAcknowledged else {
                    return tell("The BMC answers, but was not seen to restart. Next: forewarn status")
                }
                throw OperationsError(
                    "The reset is unconfirmed: the BMC never stopped answering. Repeat it, or use the BMC's web interface."
                )
            }
            try await Task.sleep(for: interval)
        }
        while !isReady() {
            guard .now < start + timeout else {
                throw OperationsError(
                    "The BMC does not answer \(timeout.components.seconds) s after the reset. \(Self.lastResort)")
            }
            try await Task.sleep(for: interval)
        }
        tell("The BMC answers again after \(start.duration(to: .now).components.seconds) s. Next: forewarn status")
    }

    private static let lastResort: String = "If it stays silent, drain this node, shut it down and unplug it for 30 s."
}

extension BMCReset {
    package init(configurationPath: String, username: String?, passwordFile: String?, timeout: Duration) {
        let bmc: LocalBMC = LocalBMC(
            configurationPath: configurationPath, account: username.flatMap { name in passwordFile.map { (name, $0) } })
        self.init(send: { try Self.reset(bmc) }, isReady: { (try? bmc.open().isReady) == true }, timeout: timeout)
    }

    private static func reset(_ bmc: LocalBMC) throws -> Bool {
        do {
            return try bmc.open(asAdministrator: true).coldReset()
        } catch let error as PowerError where error.code == .timeout {
            throw OperationsError(
                "The BMC \(error.device) does not answer over LAN, so no reset was sent. \(lastResort)")
        } catch let error as PowerError {
            throw OperationsError(
                "The BMC \(error.device) refused an administrator's session (\(error.code.rawValue)), so no reset was sent. "
                    + "Give such an account with --username and --password-file.")
        }
    }
}
