internal import Cluster
internal import LinuxAccess
internal import PowerControl

/// Logs in to the peer's BMC with the options that its fence device will have. It changes nothing there.
struct PeerBMCCheck {
    let device: NodeReport.Device
    /// A password that was typed and has to be stored.
    private var newPassword: (path: String, secret: Secret)?

    /// - Parameter earlier: the checks of this run, so that a shared password file is asked for once.
    init(_ task: FenceTask, peer: String, given: [String: String], console: Console, earlier: [PeerBMCCheck]) throws {
        guard SystemProgram.path(of: "fence_forewarn") != nil else {
            throw OperationsError("fence_forewarn is missing on this node. Install the package forewarn-fence.")
        }
        var settings = task.adjustments.merging(given) { $1 }
        var options = task.device?.options(for: peer) ?? [:]
        if let device = task.device {
            for name in FenceDevice.passwordSources where settings.removeValue(forKey: name) != nil {
                console.say("\(device.id) keeps its password; the given \(name) is not used.", label: "Note: ")
            }
            for (name, written) in device.secretNames where FenceDevice.isSecret(name) {
                options[name] = try SecretFile.read("\(BMCChoice(node: peer).secrets)/\(device.id)/\(written)")
                    .withUnsafeBytes { Array($0) }
            }
        } else {
            try Self.complete(&settings, peer: peer, console: console)
        }
        let isEnrolled: Bool = task.device?.type == "fence_forewarn" && task.device?.pin != nil
        let file: String? = isEnrolled ? task.device?.text("password_file") : settings["password_file"]
        if let file, settings["password_script"] == nil, !FileName.exists(file) {
            newPassword =
                try earlier.compactMap(\.newPassword).first { $0.path == file } ?? (
                    file, Self.askPassword(of: peer, for: file, console: console)
                )
        }
        options.merge(settings.mapValues { Array($0.utf8) }) { $1 }
        if let newPassword {
            options["password_file"] = nil
            options["password"] = newPassword.secret.withUnsafeBytes { Array($0) }
        }
        let contact: BMCContact
        do {
            contact = try BMCContact.make(options: options, node: isEnrolled ? peer : nil)
        } catch {
            let source =
                (newPassword == nil ? file : nil).map {
                    " The password came from \($0); delete that file to be asked again."
                } ?? ""
            throw OperationsError("The BMC of \(peer) cannot be used from this node. \(error)" + source)
        }
        if let guid = contact.pin.systemGUID, SystemUUID.read()?.order(in: guid) != nil {
            throw OperationsError(
                "The BMC given for \(peer) belongs to this server, which would power itself off. The two BMC addresses "
                    + "are probably swapped: correct them with --bmc NODE=ADDRESS or in pair.toml.")
        }
        guard contact.power == .on || isEnrolled else {
            throw OperationsError(
                "The BMC given for \(peer) reports power \(contact.power.rawValue). If \(peer) is running, this is "
                    + "another server's BMC: check the address.")
        }
        console.say("The BMC of \(peer) accepts the login from this node and reports power \(contact.power.rawValue).")
        device = NodeReport.Device(basis: task.basis, settings: settings.merging(contact.settings) { $1 })
    }

    static func passwordFile(of node: String) -> String { "/etc/forewarn/bmc-\(node).password" }

    var steps: [String] { newPassword.map { ["\($0.path): store the BMC password, readable by root only"] } ?? [] }

    mutating func storePassword() throws {
        guard let (path, secret) = newPassword.take() else { return }
        try PrivateFile.replace(path, with: secret.withUnsafeBytes { Array($0) } + [UInt8(ascii: "\n")])
    }

    /// Asks for what a new device lacks.
    private static func complete(
        _ settings: inout [String: String], peer: String, console: Console
    ) throws(OperationsError) {
        for (name, label, flag) in [
            ("ip", "address", "--bmc \(peer)=ADDRESS"), ("username", "user", "--bmc-user NAME"),
        ] {
            guard let value = settings[name] ?? console.ask("BMC \(label) of \(peer)").first else {
                throw OperationsError("\(peer) has no fence device, and its BMC \(label) is not known. Add \(flag).")
            }
            settings[name] = value
        }
        if settings["password_script"] == nil, settings["password_file"] == nil {
            settings["password_file"] = passwordFile(of: peer)
        }
    }

    private static func askPassword(of peer: String, for path: String, console: Console) throws(OperationsError)
        -> Secret
    {
        guard let secret = console.askPassword("BMC password of \(peer)") else {
            throw OperationsError(
                "The BMC password of \(peer) is missing. Put it into \(path) (mode 600), or run setup in a terminal.")
        }
        return secret
    }
}
