internal import AgentConfiguration
package import HealthPolicy
internal import HealthStore
internal import LinuxAccess

/// Finds what `forewarn clear` has acknowledged. It reads the daemon's state file without locking or changing it, so the
/// daemon may be running or stopped.
package enum ClearedLogReader {
    private struct State: Decodable {
        struct Assessor: Decodable { let acknowledged: SELAcknowledgement }

        let assessor: Assessor
    }

    /// - Parameter path: the configuration that names the BMC; nil for the installed one.
    package static func read(configuration path: String?) -> ClearedLog {
        read(configuration: path, installed: Configuration.defaultPath)
    }

    static func read(configuration path: String?, installed installedPath: String) -> ClearedLog {
        let configuration: Configuration
        do {
            configuration = try Configuration.loadForOneLook(named: path, usual: installedPath) { _ in }
        } catch {
            return .unreadable(error.description)
        }
        let directory: String = configuration.paths.stateDirectory
        if let installed = try? Configuration.loadForOneLook(named: nil, usual: installedPath, say: { _ in }),
            installed.paths.stateDirectory == directory, address(installed) != address(configuration)
        {
            return .otherServer
        }
        return read(stateFile: "\(directory)/decision.state")
    }

    /// nil for the local BMC.
    private static func address(_ configuration: Configuration) -> String? {
        if case .lan(let lan) = configuration.bmc.connection { lan.address } else { nil }
    }

    private static func read(stateFile path: String) -> ClearedLog {
        let file: [UInt8]
        do {
            guard let bytes = try PrivateFile.read(path, limit: DecisionStateSnapshot.size) else { return .noDaemon }
            file = bytes
        } catch {
            return .unreadable(error.description + (error.isPermissionDenied ? " Run sudo forewarn scan." : ""))
        }
        do {
            let state: State? = try DecisionStateSnapshot.decode(file, of: path)
            return .known(state?.assessor.acknowledged ?? .none)
        } catch {
            return .unreadable("\(path) is damaged or from a newer version. Check forewarn status.")
        }
    }
}
