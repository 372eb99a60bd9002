internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// Makes enrolled fence devices work again after a BMC's password has changed, or this node's mainboard.
struct FencingRepair {
    let host: LocalNode
    let local: String
    let isUnproven: Bool
    let console: Console
    /// Asks whether to apply the plan that was just listed.
    let isConfirmed: () -> Bool

    func run(_ cib: CIBReading) async throws {
        let access: FenceAccess = try FenceAccess(cib)
        for (node, device) in access.devices where device.pin != nil {
            let hasFailed: Bool = Self.hasFailed(device, in: cib)
            if node == local {
                if hasFailed { try await enrolNewBoard(device) }
            } else if access.candidates(for: device.id, target: node).contains(local) {
                try await repairLogin(device, of: node, hasFailed: hasFailed)
            }
        }
    }

    /// A missing password file, and a BMC that does not answer, are left to setup's other checks and to doctor.
    private func repairLogin(_ device: ConfiguredDevice, of node: String, hasFailed: Bool) async throws {
        guard var fence: FenceDevice = try? BMCChoice(node: node).resolve().device else { return }
        var password: Secret?
        var failure: PowerError? = Self.failure(of: fence)
        if let rejection = failure, [.passwordRejected, .passwordUnverified].contains(rejection.code) {
            console.say("The BMC of \(node) rejects the password of \(device.id).")
            fence.target.password = try newPassword(for: device, of: node)
            (password, failure) = (fence.target.password, Self.failure(of: fence))
        }
        if let failure, [.anotherBMC, .tlsKeyChanged].contains(failure.code) {
            throw OperationsError("\(failure) If the mainboard of \(node) was replaced, run forewarn setup on \(node).")
        }
        if let failure, password != nil { throw OperationsError("The new password was not stored. \(failure)") }
        guard failure == nil, password != nil || hasFailed else { return }
        let place: String = device.text("password_file") ?? device.id
        console.list(
            "Plan:", (password == nil ? [] : ["\(place): store the new BMC password"]) + ["\(device.id): restart"])
        guard isConfirmed() else { return }
        if let password { try await store(password, for: device) }
        try await restart(device)
    }

    private static func failure(of device: FenceDevice) -> PowerError? {
        do throws(PowerError) {
            let identity: BMCIdentity = try device.read().identity
            if let pin = device.pin { try IdentityLock.prove(identity, is: pin, device: device.target.address) }
            return nil
        } catch {
            return error
        }
    }

    /// Without a terminal, a device that keeps its password in the CIB takes it from the node's usual file.
    private func newPassword(for device: ConfiguredDevice, of node: String) throws -> Secret {
        if let name: String = device.secretNames["password"] {
            throw OperationsError("Run cibsecret set \(device.id.shellWord) \(name), then run setup again.")
        }
        if let script: String = device.text("password_script") {
            throw OperationsError("Make \(script) print the new password, then run setup again.")
        }
        if let typed: Secret = console.askPassword("BMC password of \(node)") { return typed }
        let file: String = device.text("password_file") ?? PeerBMCCheck.passwordFile(of: node)
        guard device.text("password_file") == nil, FileName.exists(file) else {
            throw OperationsError("Put the new password into \(file) (mode 600), or run setup in a terminal.")
        }
        return try SecretFile.read(file)
    }

    private func store(_ password: Secret, for device: ConfiguredDevice) async throws {
        let bytes: [UInt8] = password.withUnsafeBytes { Array($0) }
        if let file: String = device.text("password_file") {
            return try PrivateFile.replace(file, with: bytes + [0x0A])
        }
        func replacing(in element: XMLTree, isInDevice: Bool) -> XMLTree {
            var changed: XMLTree = element
            if isInDevice, element.name == "nvpair", FenceDevice.present(element["name"] ?? "") == "password" {
                changed["value"] = String(decoding: bytes, as: UTF8.self)
            }
            let isDevice: Bool = element.name == "primitive" && element["id"] == device.id
            changed.children = element.children.map { replacing(in: $0, isInDevice: isInDevice || isDevice) }
            return changed
        }
        // The change goes to cibadmin through its standard input (I8).
        let cib: CIBReading = try await host.cluster.read()
        try await host.cluster.change(from: cib, to: replacing(in: cib.stored, isInDevice: false))
    }

    /// Only the node itself knows the UUID that its new BMC must have.
    private func enrolNewBoard(_ device: ConfiguredDevice) async throws {
        guard let uuid: SystemUUID = SystemUUID.read(), let enrolled: [UInt8] = device.pin?.systemGUID,
            uuid.order(in: enrolled) == nil
        else { return }
        console.say(
            "\(device.id) has failed, and its enrolled BMC does not have this server's UUID, as after a new mainboard.")
        console.list(
            "Plan:", ["\(device.id): enrol the BMC that answers now, if it is this server's", "\(device.id): restart"])
        guard isConfirmed() else { return }
        if let file: String = device.text("password_file"), !FileName.exists(file) {
            try await store(newPassword(for: device, of: local), for: device)
        }
        var choice: BMCChoice = BMCChoice(node: local)
        choice.device = device.id
        try await BMCOperations(on: host) { console.output.line($0) }
            .enrol(choice, replaces: true, isUnproven: isUnproven, isDryRun: false)
        try await restart(device)
    }

    /// A changed option makes Pacemaker try a start by itself, whose failure can be recorded after the cleanup.
    private func restart(_ device: ConfiguredDevice) async throws {
        for _ in 0..<3 {
            _ = try await host.cluster.waitUntilIdle(seconds: 60)
            try await host.cluster.cleanUp(device.id)
            _ = try await host.cluster.waitUntilIdle(seconds: 60)
            try await Task.sleep(for: .seconds(2))
            if !Self.hasFailed(device, in: try await host.cluster.read()) {
                return console.say("\(device.id) was restarted.")
            }
        }
        // Another node may still lack the password.
        console.say("\(device.id) still fails. Run forewarn setup on each node that uses it.", label: "Note: ")
    }

    private static func hasFailed(_ device: ConfiguredDevice, in cib: CIBReading) -> Bool {
        cib.memberNames.contains { member in
            cib.transientAttributes(of: member).keys.contains { $0.hasPrefix("fail-count-\(device.id)#") }
        }
    }
}
