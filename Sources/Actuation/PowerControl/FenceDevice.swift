internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// A fence device as it is configured for the agent, for a person who wants to ask its BMC the way in which the agent will.
package struct FenceDevice {
    /// Which BMC, and how to log in to it.
    package var target: BMCTarget
    /// The BMC that was enrolled; nil if none was.
    package let pin: BMCPin?
    private let timing: PowerTiming

    /// Judges the options as the agent does, and gets the password from where they say.
    ///
    /// - Parameter options: `name=value` lines, as Pacemaker gives them to the agent.
    /// - Throws: a sentence for the first thing that cannot be used.
    package init(options: UnsafeRawBufferPointer) throws {
        let request = try FenceRequest(FenceInput(standardInput: options))
        guard let login = request.login else { throw FenceUsageError("These options are for no BMC.") }
        let password = try login.password.secret(timeout: request.timing.loginTimeout, isQuiet: false)
        target = login.target(password: password)
        pin = login.pin
        timing = request.timing
    }

    /// Whether the value of this option is a secret, which belongs in a file.
    package static func isSecret(_ name: String) -> Bool { FenceOption.named(name)?.isSecret ?? false }

    /// The present name of an option that may have been given by an older one.
    package static func present(_ name: String) -> String { FenceOption.named(name)?.name ?? name }

    /// Whether there is such an option, by its present name or an older one.
    package static func knows(_ name: String) -> Bool { FenceOption.named(name) != nil }

    /// The options that say where the password is, of which only one may be given.
    package static let passwordSources: Set<String> = ["password", "password_file", "password_script"]

    /// Opens one session, with whichever BMC answers.
    package func open() throws(PowerError) -> any PowerSession {
        try LANPowerTransport(target: target).openSession(budget: timing.loginTimeout / 2)
    }

    /// Switches the chassis as the agent does: only that of the BMC that was enrolled, if one was.
    package func controller(note: @escaping (String) -> Void) -> PowerController {
        let clock = SystemPowerClock()
        let transport = LANPowerTransport(target: target, note: note)
        let lock = pin.map { IdentityLock($0, transport, device: target.address, note: note) }
        return PowerController(
            device: target.address, transport: lock ?? transport, clock: clock, timing: timing, note: note)
    }
}

extension PasswordSource {
    /// The password, from wherever it is; a script may take `timeout`.
    func secret(timeout: Duration, isQuiet: Bool) throws -> Secret {
        let secret: Secret
        switch self {
        case .given(let given): return given
        case .file(let path):
            // It may be the password itself, given under the wrong name (I8).
            guard path.hasPrefix("/") || access(path, F_OK) == 0 else {
                throw FenceUsageError(
                    "password_file names no file; give the absolute path of one that holds the password.")
            }
            secret = try SecretFile.read(path)
            try FenceValues.check(password: secret, of: "password_file \(Printable.clean(path, limit: 256))")
        case .script(let path):
            let script = PasswordScript(path: path, isQuiet: isQuiet)
            secret = try script.run(timeout: timeout)
            try FenceValues.check(password: secret, of: script.name)
        }
        return secret
    }
}
