internal import Cluster
internal import LinuxAccess
internal import PowerControl

/// Which BMC a person means: that of a node's fence device, with options of their own above the configured ones.
package struct BMCChoice: Sendable {
    /// The node behind the BMC.
    package var node: String
    /// The fence device, where several are for the node.
    package var device: String?
    /// `name=value`, as the agent takes them; these count before the configured ones.
    package var settings: [String] = []
    /// The cluster's configuration; nil for this node's.
    package var configuration: String?
    /// Where cibsecret(8) keeps values, each in the file RESOURCE/OPTION.
    package var secrets = "/var/lib/pacemaker/lrm/secrets"

    package init(node: String) {
        self.node = node
    }

    /// The choice with everything that is needed to ask the BMC.
    struct Resolved {
        /// Name of the fence device; nil if all options are a person's.
        let id: String?
        var device: FenceDevice
        /// The nodes that the fence device is for.
        let nodes: [String]
        /// Every fence device of the cluster; nil if that is not known here.
        let devices: [ConfiguredDevice]?
    }

    /// - Throws: a sentence for what is no `name=value`, or no option of fence_forewarn.
    package static func check(_ settings: [String]) throws {
        for setting in settings { _ = try pair(setting) }
    }

    func resolve() throws -> Resolved {
        var options: [String: [UInt8]] = [:]
        let own = try settings.map { try BMCChoice.pair($0) }
        let ownNames = Set(own.map(\.name))
        // With an address of its own no fence device is needed, and there may be no cluster yet.
        let isFree = ownNames.contains("ip") && device == nil
        let devices = try configured(isRequired: !isFree || configuration != nil)
        let found = isFree ? nil : try ConfiguredDevice.find(for: node, named: device, among: devices ?? [])
        if let found { options = found.options(for: node) }
        // An address of one's own may be mistyped: whom the node's device has enrolled is still who has to answer.
        if isFree, let enrolled = devices?.first(where: { $0.pin != nil && $0.names(node) }) {
            options["bmc_identity"] = enrolled.options["bmc_identity"]
        }
        // Only one source of the password may be given, and an address of one's own counts before a plug that is one.
        if !ownNames.isDisjoint(with: FenceDevice.passwordSources) {
            for name in FenceDevice.passwordSources { options[name] = nil }
        }
        if ownNames.contains("ip") { options["port_as_ip"] = nil }
        for (name, value) in own { options[name] = value }
        if let found {
            for (name, written) in found.secretNames where options[name] != nil && !ownNames.contains(name) {
                // Every other value may be shown in a sentence.
                guard name == "password" else {
                    throw OperationsError(
                        "The option \(written) of \(found.id) is kept by cibsecret(8), from which only a password is read "
                            + "here; give it with --set \(name)=VALUE.")
                }
                options[name] = try secret(written, of: found.id)
            }
        }
        return Resolved(
            id: found?.id, device: try FenceDevice(options: options), nodes: found?.targets ?? [], devices: devices)
    }

    private func secret(_ name: String, of device: String) throws(OperationsError) -> [UInt8] {
        do throws(SecretFileError) {
            return try SecretFile.read("\(secrets)/\(device)/\(name)").withUnsafeBytes { Array($0) }
        } catch {
            var error = error
            error.option = "\(name) of \(device), kept by cibsecret"
            throw OperationsError(
                "\(error) cibsecret sync, on a node that has it, brings it here; or give --set password_file=FILE.")
        }
    }

    private func configured(isRequired: Bool) throws(OperationsError) -> [ConfiguredDevice]? {
        do throws(OperationsError) {
            return try ConfiguredDevice.read(configuration ?? ConfiguredDevice.standardPath)
        } catch {
            if isRequired { throw error }
            return nil
        }
    }

    /// The name is the present one, also where an older one was given.
    private static func pair(_ setting: String) throws(OperationsError) -> (name: String, value: [UInt8]) {
        let parts = setting.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[0].isEmpty, !setting.contains("\n") else {
            throw OperationsError("--set takes name=value, as --set ip=192.0.2.11.")
        }
        let name = String(parts[0])
        // Ignored, "ipadr=192.0.2.12" would leave the configured BMC to be switched off.
        guard FenceDevice.knows(name) else {
            throw OperationsError(
                "--set \(Printable.clean(name, limit: 64)): fence_forewarn has no such option; fence_forewarn --help lists them."
            )
        }
        // Everybody on this machine can read a command line.
        guard !FenceDevice.isSecret(name) else {
            throw OperationsError("--set \(name) would show a secret in the process list; give password_file instead.")
        }
        return (FenceDevice.present(name), Array(parts[1].utf8))
    }
}
