internal import AgentConfiguration
internal import FoundationEssentials
package import HealthPolicy
internal import LinuxAccess

/// Finds what `forewarn clear` has acknowledged. It reads the daemon's state file without locking or changing it, so the
/// daemon may be running or stopped.
package enum ClearedLogReader {
    private struct State: Decodable {
        struct Assessor: Decodable { let acknowledged: SELAcknowledgement }

        let assessor: Assessor
    }

    private static let sizeLimit: Int = 128 << 10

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
            guard let bytes = try PrivateFile.read(path, limit: sizeLimit) else { return .noDaemon }
            file = bytes
        } catch {
            return .unreadable(error.description + (error.isPermissionDenied ? " Run sudo forewarn scan." : ""))
        }
        guard let content: [UInt8] = newestContent(of: file) else {
            return .unreadable("\(path) is damaged or from a newer version. Check forewarn status.")
        }
        guard !content.isEmpty else { return .known(.none) }
        guard let state = try? JSONDecoder().decode(State.self, from: Data(content)) else {
            return .unreadable("\(path) cannot be decoded. Check forewarn status.")
        }
        return .known(state.assessor.acknowledged)
    }

    /// The file has two slots in the format of `HealthStore.StateSlot`. A save writes one at a time, so one is always whole.
    private static func newestContent(of file: [UInt8]) -> [UInt8]? {
        guard file.count == sizeLimit else { return nil }
        let slots: [[UInt8]] = [Array(file[..<(sizeLimit / 2)]), Array(file[(sizeLimit / 2)...])]
        let whole: [(version: UInt64, generation: UInt64, content: [UInt8])] = slots.compactMap { slot in
            let content: [UInt8] = Array(slot[32...].prefix(Int(number(slot[12..<16]))))
            guard number(slot[24..<32]) == crc64(slot[..<24] + content) else { return nil }
            return (number(slot[8..<12]), number(slot[16..<24]), content)
        }
        guard whole.allSatisfy({ $0.version == 1 }) else { return nil }
        return whole.max { $0.generation < $1.generation }?.content
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> UInt64 {
        bytes.reversed().reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// CRC-64/XZ.
    private static func crc64(_ bytes: ArraySlice<UInt8>) -> UInt64 {
        var crc: UInt64 = .max
        for byte in bytes {
            crc ^= UInt64(byte)
            for _ in 0..<8 { crc = crc >> 1 ^ (crc & 1 == 1 ? 0xC96C_5795_D787_0F42 : 0) }
        }
        return ~crc
    }
}
