internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// The fence agent: options in, exit code out (Fence Agent API).
package struct FenceAgent {
    /// The agent's exit codes.
    package enum ExitCode: Int32, Sendable {
        /// Done and proven; for status: the power is on; for monitor: the BMC answers.
        case success = 0
        /// Failed, or not proven.
        case failure = 1
        /// Status: the power is off.
        case powerIsOff = 2
    }

    private let report = FenceReport()
    private let clock = SystemPowerClock()
    /// `delay` counts from here (Fence Agent API): a slow password script must not change who wins a split.
    private let startedAt = MonotonicClock.now()

    package init() {}

    /// Runs the agent as the process was called, and returns its exit code.
    ///
    /// - Parameter arguments: the process's own, without the program's name; secrets in them are overwritten.
    package func run(arguments: [UnsafeMutablePointer<CChar>]) -> ExitCode {
        StandardStreams.holdClosed()
        Interruption.watch()
        // Before the first secret is read. Not vital: the agent does its work without.
        let weakness = harden()
        do {
            let input =
                try arguments.isEmpty
                ? StandardInput().read { FenceInput(standardInput: $0) } : FenceInput(arguments: arguments)
            report.isQuiet = input.isAsked("quiet")
            if let weakness { report.warning(weakness) }
            if let document = try document(input, isCommandLine: !arguments.isEmpty) {
                try report.document(document)
                return .success
            }
            return try perform(FenceRequest(input), input)
        } catch let error as FenceUsageError {
            report.error(error.description)
        } catch let error as PowerError {
            report.error(error.description)
        } catch {
            report.error("\(error)")
        }
        return .failure
    }

    private func harden() -> String? {
        do {
            try Hardening.apply()
            return nil
        } catch {
            return "\(error) A core dump could contain the password."
        }
    }

    /// What --help or --version print.
    ///
    /// - Throws: if there is an order as well. Exit code 0 would say that it was carried out, and standard input without
    ///   an action is an order too.
    private func document(_ input: FenceInput, isCommandLine: Bool) throws(FenceUsageError) -> String? {
        guard let asked = ["help", "version"].first(where: input.isAsked) else { return nil }
        guard isCommandLine, input.values["action"] == nil else {
            throw FenceUsageError("\(asked) is for a command line without an action; nothing was done: leave it out.")
        }
        return asked == "help" ? FenceMetadata.help : "\(FenceMetadata.name) \(FenceMetadata.version)\n"
    }

    private func perform(_ request: FenceRequest, _ input: FenceInput) throws -> ExitCode {
        guard let login = request.login else {
            try report.document(FenceMetadata.xml)
            return .success
        }
        report.isVerbose = request.isVerbose
        report.isQuiet = request.isQuiet
        // Before the first file is touched: the disk that it lies on may hang.
        let deadline = hardDeadline(request, login)
        if let path = request.debugFile {
            let step = HardDeadline.Step(
                action: "opening or writing the debug file \(Printable.clean(path, limit: 256))",
                advice: "the power state is not confirmed: leave debug_file out, its disk hangs")
            try deadline.during(step) {
                try open(debugFile: path, isVital: request.action == .validateAll)
                deadline.words(to: report.debugFile)
                for line in input.redacted + input.notes { report.step(line) }
            }
        } else {
            for line in input.redacted + input.notes { report.step(line) }
        }
        switch request.action {
        case .metadata, .manpage:
            return .success
        case .validateAll:
            try validate(login, deadline: deadline)
            return .success
        case .list:
            // Without a name this device offers no node: Pacemaker then does not fence any node with it by accident.
            if let plug = request.plug { try report.result("\(Printable.clean(plug, limit: 256)),") }
            return .success
        case .on, .off, .reboot, .status, .monitor, .listStatus:
            return try control(request, login, deadline)
        }
    }

    /// - Parameter isVital: whether it is an error that the file cannot be used. It is none for an action: a full disk must
    ///   not keep a node from being fenced.
    private func open(debugFile path: String, isVital: Bool) throws(FenceUsageError) {
        do {
            try report.open(debugFile: path)
        } catch {
            if isVital { throw error }
            report.warning(error.description)
        }
    }

    /// Everything that the action would look at before it asks the BMC; a script is not run.
    private func validate(_ login: FenceRequest.Login, deadline: HardDeadline) throws {
        try login.redfish?.validate()
        switch login.password {
        case .given: break
        case .file: _ = try password(login, timeout: .zero, deadline)
        case .script(let path): try PasswordScript(path: path).check()
        }
    }

    // MARK: - Power

    private func control(
        _ request: FenceRequest, _ login: FenceRequest.Login, _ deadline: HardDeadline
    ) throws -> ExitCode {
        let password = try password(login, timeout: request.timing.loginTimeout, deadline)
        let target = login.target(password: password)
        let device = request.plug.map { "\(target.address) (plug \($0))" } ?? target.address
        let turns: TurnWait? = request.schedule.map {
            TurnWait(
                schedule: $0, timing: request.timing, target: target, device: device,
                isDisproved: request.bmc.isDisproved, report: report)
        }
        switch (turns, request.action) {
        case (let turns?, .off), (let turns?, .reboot): try turns.run()
        case (let turns?, .monitor): guard try turns.awaitContact() else { return .success }
        default: try waitForDelay(request, target, device)
        }
        var controller = PowerController(
            device: device, transport: transport(request, target, login.pin, device), clock: clock,
            timing: request.timing,
            note: { report.step($0) })
        controller.crossCheck = BMCCrossCheck(request.bmc)
        if turns != nil { controller.didPowerOff = TurnFiles.finish }
        return try act(request, controller, device)
    }

    private func waitForDelay(_ request: FenceRequest, _ target: BMCTarget, _ device: String) throws(PowerError) {
        let delay = Self.delay(request)
        if delay > .zero {
            let end = startedAt.advanced(by: delay)
            report.step("waiting \(clock.now().age(at: end).wholeMilliseconds) ms before \(request.action.rawValue)")
            clock.sleep(until: end)
        }
        if clock.isInterrupted { throw PowerError(.interrupted, device: target.address) }
        if let limit = request.timing.contactTimeout, [.off, .reboot, .monitor].contains(request.action) {
            try target.requireContact(within: limit, device: device)
        }
    }

    private func transport(
        _ request: FenceRequest, _ target: BMCTarget, _ pin: BMCPin?, _ device: String
    ) -> any PowerTransport {
        var transport: any PowerTransport = target.transport(note: { [report] in report.step($0) })
        if pin?.systemGUID == nil {
            // Pacemaker has a node switch itself off where no other is left: that is meant. To the letter: "db.west" is not "db".
            let isMeant = request.plug != nil && request.plug == KernelFile.line("/proc/sys/kernel/hostname")
            // The regular test must not call well what an "off" would then refuse; without a plug it cannot tell whom it is for.
            let isGuarded =
                [.off, .reboot].contains(request.action) || request.action == .monitor && request.plug != nil
            if isGuarded, !isMeant, let uuid = SystemUUID.read() {
                let timeout = request.action == .monitor ? request.timing.loginTimeout : request.timing.powerTimeout
                transport = OwnMachineGuard(
                    uuid, transport, device: device, clock: clock, timeout: timeout, isEnrolledWithoutGUID: pin != nil)
            }
        }
        guard let pin else { return transport }
        let isLogged = [.on, .off, .reboot].contains(request.action)
        let tell = { [report] (words: String) in
            report.step(words)
            if isLogged { report.log(words) }
        }
        if pin.systemGUID == nil, target.redfish == nil {
            tell("The BMC \(device) was enrolled without a GUID: it is identified only by its model.")
        }
        return IdentityLock(pin, transport, device: device, note: tell)
    }

    private func act(
        _ request: FenceRequest, _ controller: PowerController, _ device: String
    ) throws -> ExitCode {
        switch request.action {
        case .off:
            let outcome = try controller.off()
            succeed(outcome == .alreadyOff ? "Success: Already OFF" : "Success: Powered OFF", device)
        case .on:
            let outcome = try controller.on()
            succeed(outcome == .alreadyOn ? "Success: Already ON" : "Success: Powered ON", device)
        case .reboot:
            let outcome = try controller.reboot()
            if let failure = outcome.powerUpFailure {
                report.warning("The node is off, which was confirmed, but did not come back on: \(failure)")
            }
            succeed(outcome.powerUpFailure == nil ? "Success: Rebooted" : "Success: Powered OFF, not back on", device)
        case .listStatus:
            let state = try controller.status()
            guard let plug = request.plug else { return .success }
            try report.result("\(Printable.clean(plug, limit: 256)),,\(state.rawValue.uppercased())")
        case .status:
            let state = try controller.status()
            try report.result("Status: \(state.rawValue.uppercased())")
            return state == .on ? .success : .powerIsOff
        default:
            // Monitor. Not 2 when the power is off: for Pacemaker that is a failed fence device, and the device of a node
            // that was fenced is well.
            _ = try controller.status(isToBeBelieved: false)
        }
        return .success
    }

    /// The power is as it was asked, which was proven: that the words about it are lost does not make it a failure.
    private func succeed(_ text: String, _ device: String) {
        do {
            try report.result(text)
        } catch {
            report.warning("\(text), BMC \(device). \(error)")
            return
        }
        report.log("\(text), BMC \(device)")
    }

    // MARK: - Time

    private func hardDeadline(_ request: FenceRequest, _ login: FenceRequest.Login) -> HardDeadline {
        let hasScript: Bool = if case .script = login.password { true } else { false }
        let limit: ActionTimeLimit = ActionTimeLimit(request.action, request.timing, hasPasswordScript: hasScript)
        let turn: Duration? = [.off, .reboot].contains(request.action) ? request.schedule?.longestRun : nil
        return HardDeadline(
            at: clock.now().advanced(by: (turn ?? Self.delay(request)) + limit.hardDeadline),
            HardDeadline.Step(
                action: "asking the BMC \(login.host)",
                advice: "the power state is not confirmed: "
                    + (InternetAddress.parse(login.host) == nil
                        ? "check the name server and the network"
                        : "the BMC answers too slowly, so raise login_timeout and power_timeout")),
            report: report)
    }

    private static func delay(_ request: FenceRequest) -> Duration {
        request.action == .off || request.action == .reboot ? request.delay : .zero
    }

    /// - Parameter deadline: is told what hangs, should it hang: not the BMC.
    private func password(_ login: FenceRequest.Login, timeout: Duration, _ deadline: HardDeadline) throws -> Secret {
        let source: PasswordSource = login.password
        switch source {
        case .given(let secret): return secret
        case .file(let path):
            return try deadline.during(
                HardDeadline.Step(
                    action: "reading the password file \(path)",
                    advice: "the BMC was not contacted, and nothing was done: check the disk that it is on")
            ) {
                try source.secret(for: login.kind, timeout: timeout, isQuiet: report.isQuiet)
            }
        case .script(let path):
            return try deadline.during(
                HardDeadline.Step(
                    action: "waiting for \(PasswordScript(path: path).name)",
                    advice: "the BMC was not contacted, and nothing was done: run the script manually to see why")
            ) {
                try source.secret(for: login.kind, timeout: timeout, isQuiet: report.isQuiet)
            }
        }
    }
}

extension FenceInput {
    /// Whether a flag that stands above all actions was given.
    fileprivate func isAsked(_ name: String) -> Bool {
        guard let value = values[name]?.lowercased() else { return false }
        return ["1", "yes", "on", "true"].contains(value)
    }

    /// Every option for a person to read; secrets as `[set]`.
    fileprivate var redacted: [String] {
        let plain = values.map {
            "\($0.key)=\(["password_script", "password_file"].contains($0.key) ? PasswordScript.shown($0.value) : $0.value)"
        }
        return (plain + secrets.map { "\($0.key)=\($0.value)" }).sorted()
    }
}
