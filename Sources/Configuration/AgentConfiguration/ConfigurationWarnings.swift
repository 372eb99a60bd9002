internal import HealthModel
internal import LinuxAccess

extension Configuration {
    /// What is valid, and will probably not do what was meant on this machine.
    package var warnings: [String] {
        let names: [String] = overrides.filter(\.usesKernelName).compactMap(\.component?.text).map {
            "the override of \"\($0)\" can pass to another drive at a reboot: use the serial number from forewarn sensors"
        }
        return retirements + names
            + channels.flatMap { channel in channel.fileWarnings.map { "channel \(channel.name): \($0)" } }
    }
}

extension Configuration.Channel {
    fileprivate var fileWarnings: [String] {
        let files: [(key: String, path: String?)] = [
            ("password_file", passwordFile), ("token_file", tokenFile), ("url_file", urlFile), ("ca_file", caFile),
        ]
        let missing: [String] = files.compactMap { key, path in
            path.flatMap {
                FileName.exists($0) ? nil : "its \(key), \($0), does not exist: create it, or correct the path"
            }
        }
        guard let command, let objection: String = TrustedProgram.objection(to: command) else { return missing }
        let hasArguments: Bool = command.contains(" ") && !FileName.exists(command)
        return missing + [
            hasArguments
                ? "`command` takes no arguments: put them into a script, and name that"
                : "its hook would not be run: \(objection)"
        ]
    }
}
