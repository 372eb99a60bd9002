internal import LinuxAccess

/// What a service runs on. It keeps a copy of the last file that it accepted, and goes on with that where the file is
/// refused: after a slip of the hand, or a key of a newer version, a reboot must not leave the node unwatched.
package struct AcceptedConfiguration: Sendable {
    /// Name of the copy. A later format takes another, so that this one is still there after a downgrade.
    static let copy = "accepted.toml"

    package let configuration: Configuration
    /// Why the file is not what is run on, in one sentence without its end; nil if it is.
    package let refusal: String?
    /// Neither the file nor a copy would do.
    package private(set) var isDefault = false

    /// - Parameters:
    ///   - directory: the service's own (systemd.exec(5), StateDirectory=); nil: no copy is kept, and nothing stands in.
    ///   - orDefaults: for the daemon, which has to be there to say why. Whoever else ran on them would go on so when the file is
    ///     mended, and tell a daemon that acts of parts that nobody wanted read.
    /// - Throws: what is wrong with the file, where nothing can stand in.
    package init(
        path: String, directory: String? = Environment.value("STATE_DIRECTORY"), orDefaults: Bool = false
    ) throws(ConfigurationError) {
        do {
            configuration = try Self.accept(path: path, directory: directory)
            refusal = nil
        } catch {
            guard let directory else { throw error }
            let refused = "\(path) is refused (\(error.inShort))"
            if let accepted = try? Configuration.load(path: "\(directory)/\(Self.copy)") {
                configuration = accepted
                refusal = "\(refused), so the configuration that was last accepted is in use"
                return
            }
            guard orDefaults else { throw error }
            configuration = try Configuration.defaults()
            refusal = "\(refused) and there is no usable earlier copy, so the daemon runs on its defaults"
            isDefault = true
        }
    }

    /// The file itself, of which a copy is kept from now on.
    package static func accept(path: String, directory: String?) throws(ConfigurationError) -> Configuration {
        let bytes = try Configuration.read(path)
        let configuration = try Configuration.parse(bytes, file: path)
        // A full disk costs the copy, and not the start.
        if let copy = directory.map({ "\($0)/\(copy)" }), (try? Configuration.read(copy)) != bytes {
            try? PrivateFile.replace(copy, with: bytes)
        }
        return configuration
    }

    /// For a service that decides nothing, and so has only to say it.
    ///
    /// - Parameter say: takes one sentence if the file is refused.
    package static func load(path: String, say: (String) -> Void) throws(ConfigurationError) -> Configuration {
        let found = try AcceptedConfiguration(path: path)
        if let refusal = found.refusal { say("\(refusal); forewarnd check-config lists every problem.") }
        return found.configuration
    }
}

extension ConfigurationError {
    /// The first problem, and how many follow.
    package var inShort: String {
        let first = problems.prefix(1).map { "line \($0.position.line): \($0.message)" }.joined()
        return problems.count > 1 ? "\(first) And \(problems.count - 1) more" : first
    }
}
