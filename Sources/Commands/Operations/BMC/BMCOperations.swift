internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// What a person does with the BMCs of the cluster's nodes: look, enrol, find out how to log in, and prove that fencing works.
/// Nothing here changes the power, except `testFence` when it is asked to with the node's name.
package struct BMCOperations {
    /// Takes the result, line by line.
    private let tell: (String) -> Void
    /// DMI's UUID of this machine, and its name.
    private let uuidFile: String
    private let machine: HostName
    private let host: LocalNode

    package init(
        on host: LocalNode, uuidFile: String? = nil, machine: String? = nil, tell: @escaping (String) -> Void
    ) {
        self.host = host
        self.tell = tell
        self.uuidFile = uuidFile ?? SystemUUID.standardPath
        self.machine = HostName(machine)
    }

    /// Who the BMC is, and whether the power is on.
    ///
    /// - Throws: a sentence if the BMC cannot be asked, or is another one than was enrolled.
    package func status(_ choice: BMCChoice) throws {
        let (found, identity, power, _) = try look(choice)
        tell(row("login", login(found.device.target)))
        tell(row("identity", identity.pin.description + standing(found.device.pin, choice.node)))
        if found.device.target.redfish == nil { tell(row("firmware", firmware(identity))) }
        tell(row("power", power.rawValue))
        try refuseAnother(found, identity)
        try found.device.crossCheck(power, of: choice.node)
    }

    /// Leaves no core dump with a password in it; for a process that does nothing else. Not vital.
    package static func harden() { try? Hardening.apply() }

    /// Pins the BMC that answers now in the node's fence device. Of a configuration that is given as a file, with options
    /// of one's own, which may lead to another BMC than the device's, or with `isDryRun`, it only shows how.
    ///
    /// - Throws: a sentence if the BMC should not be enrolled, or the cluster does not take the pin.
    package func enrol(_ choice: BMCChoice, replaces: Bool, isUnproven: Bool, isDryRun: Bool) async throws {
        guard !isDryRun, choice.configuration == nil, choice.settings.isEmpty else {
            return try enrol(choice, replaces: replaces, isUnproven: isUnproven)
        }
        guard let enrolment = try enrolment(choice, replaces: replaces, isUnproven: isUnproven) else { return }
        guard enrolment.isCompared || isUnproven else {
            throw OperationsError(
                "Nothing was recorded, because the BMC could not be compared with the machine \(choice.node). Run this on that node. If"
                    + " that is impossible or fails, check with the BMC's identify light, and repeat this with --unproven."
            )
        }
        try await enrolment.record(in: host.cluster)
        tell(
            "Enrolled in the fence device \(enrolment.device); on \(otherNode) run: forewarn test-fence \(choice.node)"
        )
    }

    /// Shows how to pin the BMC that answers now.
    ///
    /// - Parameters:
    ///   - replaces: whether another one may have been enrolled before.
    ///   - isUnproven: whether the machine may have another UUID than the BMC.
    /// - Throws: a sentence if the BMC should not be enrolled.
    package func enrol(_ choice: BMCChoice, replaces: Bool, isUnproven: Bool) throws {
        guard let enrolment = try enrolment(choice, replaces: replaces, isUnproven: isUnproven) else { return }
        tell("To enrol it, run on one node:")
        if let outdated = enrolment.outdated { tell("  \(outdated.deleteCommand)") }
        for attribute in enrolment.attributes { tell("  \(attribute.command)") }
        tell("or, with pcs:")
        tell("  pcs stonith update \(enrolment.device) \(enrolment.assignments)")
    }

    /// nil if all options are a person's, so that there is no fence device to record it in.
    private func enrolment(_ choice: BMCChoice, replaces: Bool, isUnproven: Bool) throws -> Enrolment? {
        let (found, identity, _, options) = try look(choice) { try $0.trustPresentKey(replaces: replaces) }
        let pin = identity.pin
        guard !identity.isStarting else {
            throw OperationsError(
                "The BMC \(found.device.target.address) is starting or updating itself and may not report its identity yet; repeat"
                    + " this in a minute, and restart the BMC if that persists.")
        }
        try refuseNeighbours(choice.node, found, identity)
        guard found.id == nil || Set(found.nodes).count == 1 else {
            throw OperationsError(
                "The fence device \(found.id ?? "") is for \(found.nodes.joined(separator: ", ")), and its option bmc_identity is"
                    + " for one BMC; give each node a fence device of its own.")
        }
        // Not what `--set bmc_identity=` says: that must not stand in for the word.
        let enrolled = found.devices?.first { $0.id == found.id }?.pin ?? found.device.pin
        if let old = enrolled, old != pin, old.match(identity) != .sameWithOtherModel, !replaces {
            throw OperationsError(
                "Another BMC is enrolled for \(choice.node): \(old); the one that answers at \(found.device.target.address)"
                    + " is \(pin). Check the cable and the address; if the board was replaced, repeat this with --replace."
            )
        }
        tell(row("identity", pin.description + (found.device.pin == pin ? " (enrolled already)" : "")))
        if found.device.target.redfish == nil { tell(row("firmware", firmware(identity))) }
        if let key = options["tls_pin"] { tell(row("TLS key", key)) }
        tell(row("machine", try comparison(pin, choice.node, isUnproven: isUnproven)))
        guard let id = found.id else {
            let assignments: String = Enrolment(device: "", options: options).assignments
            tell("Give the fence device of \(choice.node) the option\(options.count > 1 ? "s" : "") \(assignments)")
            return nil
        }
        let isCompared = pin.systemGUID != nil && machine.names(choice.node) && SystemUUID.read(uuidFile) != nil
        // What the BMC cannot show, the operator has confirmed for this server.
        let confirmed: SystemUUID? = SystemUUID.read(uuidFile).flatMap {
            isCompared && pin.systemGUID.flatMap($0.order) == nil ? $0 : nil
        }
        return Enrolment(
            device: id, options: options.merging(confirmed.map { ["system_uuid": "\($0)"] } ?? [:]) { $1 },
            isCompared: isCompared, replacesBMC: enrolled != nil && enrolled != pin)
    }

    /// Finds the cipher suite and the workaround flags that the BMC needs, and looks at what helps where no BMC does.
    ///
    /// - Parameter risksLockout: whether it goes on after the password was refused twice.
    /// - Throws: a sentence if there are none with which it can be used.
    package func doctor(_ choice: BMCChoice, risksLockout: Bool = false) throws {
        defer { checkSurvival(choice) }
        try findLogin(choice, risksLockout: risksLockout)
    }

    private func findLogin(_ choice: BMCChoice, risksLockout: Bool) throws {
        let found = try choice.resolve()
        let target = found.device.target
        guard target.redfish == nil else {
            try testFence(choice, powerOff: nil)
            return tell("The BMC \(target.address) can be used as it is configured.")
        }
        let finding = BMCDoctor.examine(found.device, risksLockout: risksLockout)
        for (settings, outcome) in finding.tries {
            tell(
                row(
                    outcome == nil ? "works" : "fails",
                    options(settings) + (outcome.map { ": \($0.code.rawValue)" } ?? "")))
        }
        guard let settings = finding.settings else {
            for settings in finding.spared { tell(row("not tried", options(settings))) }
            if !finding.spared.isEmpty {
                tell("A third refusal can lock the account. If the password is right, repeat this with --risk-lockout.")
            }
            if let failure = finding.failure { throw failure }
            return
        }
        try refuseReader(found, choice.node)
        if finding.tries.count == 1 {
            try found.device.crossCheck(found.device.read().power, of: choice.node)
            tell("The BMC \(target.address) can be used as it is configured.")
            return
        }
        tell("The BMC \(target.address) needs \(options(settings)).")
        guard let id = found.id else { return }
        tell("To set that, run on one node:")
        for (name, value) in settings.options.sorted(by: <) {
            tell("  \(DeviceAttribute(device: id, name: name, value: value).command)")
        }
    }

    /// Proves everything that fencing needs but the power-off, and that only if `powerOff` is the name of the node.
    ///
    /// - Throws: a sentence for the first thing that fails.
    /// - Returns: the measured time, if a running node was powered off.
    @discardableResult
    package func testFence(_ choice: BMCChoice, powerOff: String?) throws -> PowerOffTime? {
        if let powerOff, powerOff != choice.node {
            throw OperationsError(
                "--power-off \(Printable.clean(powerOff, limit: 64)) is not the node \(choice.node); nothing was done.")
        }
        guard powerOff == nil || !machine.names(choice.node) else {
            throw OperationsError(
                "This is \(choice.node) itself; nothing was done. Run it on \(otherNode), which would switch it off.")
        }
        let (found, identity, power, _) = try look(choice)
        tell(row("login", login(found.device.target)))
        try refuseReader(found, choice.node)
        try refuseAnother(found, identity)
        try refuseNeighbours(choice.node, found, identity, isToBeSwitched: powerOff != nil)
        tell(row("identity", identity.pin.description + standing(found.device.pin, choice.node)))
        tell(row("power", power.rawValue))
        guard !identity.isStarting || power == .on else {
            throw OperationsError(
                "The BMC \(found.device.target.address) is starting or updating itself, and its \"off\" is not trusted"
                    + " meanwhile; repeat this in a minute, and restart the BMC if that persists.")
        }
        guard power != .unknown else {
            throw OperationsError(
                "The BMC does not say whether the power is on or off; fencing \(choice.node) would fail.")
        }
        try found.device.crossCheck(power, of: choice.node)
        if power == .off {
            tell(
                "If \(choice.node) runs, this BMC is another server's or reports a wrong state, and must not fence it: check cable and address."
            )
        }
        guard powerOff != nil else {
            try found.device.refuseReadOnlyAccount()
            if found.device.target.redfish != nil { tell(row("privilege", "only test-fence --power-off confirms it")) }
            tell("\(choice.node) could be fenced. Nothing was switched.")
            return nil
        }
        let test: PowerOffTest = PowerOffTest(node: choice.node, device: found.device, tell: tell)
        return try test.run(recordedIn: choice.settings.isEmpty ? found.id : nil)
    }

    /// Stores a measurement in the cluster. The fence test has passed whether or not that works.
    package func record(_ time: PowerOffTime, _ choice: BMCChoice) async {
        guard choice.configuration == nil else { return tell("To record this time, run: \(time.attribute.command)") }
        do {
            tell("The longest measured power-off is \(try await time.record(in: host.cluster)) ms.")
            if host.corosyncNames.count <= 2 { tell("Run forewarn setup to derive the fencing delays from it.") }
        } catch {
            tell("\(error)")
        }
    }
}

// MARK: - Parts

extension BMCOperations {
    private typealias Look = (
        found: BMCChoice.Resolved, identity: BMCIdentity, power: ChassisPowerState, enrolment: [String: String]
    )

    /// One session, with whichever BMC answers.
    private func look(_ choice: BMCChoice, prepare: (inout FenceDevice) throws -> Void = { _ in }) throws -> Look {
        var found = try choice.resolve()
        let device = found.id.map { ", fence device \($0)" } ?? ""
        tell("\(choice.node): BMC \(found.device.target.address)\(device)")
        try prepare(&found.device)
        do throws(PowerError) {
            let reading: FenceDevice.Reading = try found.device.read()
            return (found, reading.identity, reading.power, reading.enrolment)
        } catch {
            if found.device.target.redfish == nil,
                [.cipherRejected, .privilegeInsufficient, .passwordUnverified].contains(error.code)
            {
                tell("  `forewarn bmc doctor \(choice.node)` finds out what this BMC needs.")
            }
            throw error
        }
    }

    /// Of the cluster as a whole; nothing where its configuration cannot be read.
    private func checkSurvival(_ choice: BMCChoice) {
        guard let document = try? TextFile.read(choice.configuration ?? ConfiguredDevice.standardPath, limit: 64 << 20),
            let cib = try? CIBReading(XMLTree(parsing: document))
        else { return }
        var check = SurvivalCheck(cib)
        check.readHost()
        tell("Fencing delays and fallbacks:")
        for row in check.rows(for: choice.node) {
            tell("  \(row.isGood ? "ok  " : row.status.rawValue)   \(row.text)")
            for command in row.commands { tell("           \(command)") }
        }
    }

    private func refuseReader(_ found: BMCChoice.Resolved, _ node: String) throws(OperationsError) {
        guard found.device.target.privilege == .user else { return }
        throw OperationsError("privlvl=user can read the power and not change it; fencing \(node) would fail.")
    }

    private func refuseAnother(_ found: BMCChoice.Resolved, _ identity: BMCIdentity) throws(PowerError) {
        guard let pin = found.device.pin else { return }
        try IdentityLock.prove(identity, is: pin, device: found.device.target.address)
    }

    /// - Throws: if the BMC belongs to another node: fencing this one would switch that one off. Also if it is to be switched
    ///   now, and nobody can tell.
    private func refuseNeighbours(
        _ node: String, _ found: BMCChoice.Resolved, _ identity: BMCIdentity, isToBeSwitched: Bool = false
    ) throws(OperationsError) {
        let target = found.device.target
        let address = BMCAddress(host: target.host, port: target.port, system: target.redfish?.system)
        // Only where the machine's name is that of another node: a cluster may call this one otherwise than its kernel does.
        let neighbour = machine.names(node) ? nil : (found.devices ?? []).flatMap(\.targets).first(where: machine.names)
        let isOwn = identity.pin.systemGUID.map { SystemUUID.read(uuidFile)?.order(in: $0) != nil } ?? false
        let claim: BMCClaim? =
            if let neighbour, isOwn {
                BMCClaim(node: neighbour, reason: "It has the UUID of \(neighbour), on which this runs.")
            } else {
                BMCClaim.find(besides: node, among: found.devices ?? [], address: address, pin: identity.pin)
            }
        if let claim {
            throw OperationsError(
                "The BMC \(target.address) is not exclusive to \(node): fencing \(node) could switch off \(claim.node)."
                    + " \(claim.reason) Check the cables, and address and bmc_identity of both fence devices.")
        }
        guard !isOwn || !isToBeSwitched else {
            throw OperationsError(
                "The BMC \(target.address) has the UUID of the server on which this runs; nothing was switched. Check the"
                    + " cables and the address.")
        }
        let untold = BMCClaim.untold(besides: node, among: found.devices ?? [], address: address)
        if !untold.isEmpty {
            let names = untold.joined(separator: ", ")
            // Who was enrolled has answered, and no other board has its number: that is proof enough.
            guard !isToBeSwitched || found.device.pin?.systemGUID != nil else {
                let enrolment =
                    identity.pin.systemGUID == nil
                    ? "." : ", or enrol the BMC of \(node) first: forewarn bmc enrol \(node)"
                throw OperationsError(
                    "The host name of the BMC of \(names) cannot be looked up here, so \(target.address) may be that BMC too;"
                        + " nothing was switched. Correct the name" + enrolment)
            }
            tell(row("cluster", "not compared with \(names), whose host name cannot be looked up here"))
        }
        if found.devices == nil {
            tell(row("cluster", "not compared: the configuration that Pacemaker keeps cannot be read here"))
        }
    }

    /// What the BMC's GUID says about the machine that this runs on.
    private func comparison(_ pin: BMCPin, _ node: String, isUnproven: Bool) throws(OperationsError) -> String {
        guard let guid = pin.systemGUID else {
            return "not compared: the BMC has no GUID, so it is known by its model alone"
        }
        guard machine.names(node) else { return "not compared: run this on \(node), which knows its own UUID" }
        guard let uuid = SystemUUID.read(uuidFile) else {
            return "not compared: \(node) has no UUID of its own, or only root can read it"
        }
        if let order = uuid.order(in: guid) { return "the UUID of \(node), \(uuid) (\(order.rawValue))" }
        guard isUnproven else {
            throw OperationsError(
                "The BMC's GUID is not the UUID of \(node), \(uuid), in any byte order: it is the BMC of another machine, or"
                    + " this vendor keeps two numbers. Check with its identify light; if it is the right one, repeat this with"
                    + " --unproven.")
        }
        return "another UUID, \(uuid), taken as unproven"
    }

    private var otherNode: String { host.corosyncNames.count > 2 ? "another node" : "the other node" }

    private func standing(_ pin: BMCPin?, _ node: String) -> String {
        pin == nil ? " (not enrolled; run `forewarn bmc enrol \(node)`)" : ""
    }

    private func login(_ target: BMCTarget) -> String {
        if let redfish = target.redfish { return "\(target.username), Redfish, \(redfish.trustDescription)" }
        return "\(target.username), privilege \(target.privilege.rawValue), cipher suite \(target.cipherSuite)"
    }

    private func firmware(_ identity: BMCIdentity) -> String {
        let minor = String(identity.firmwareMinor, radix: 16)
        return "\(identity.firmwareMajor).\(minor.count == 1 ? "0" : "")\(minor)"
    }

    private func options(_ settings: BMCDoctor.Settings) -> String {
        settings.options.sorted(by: <).map { "\($0.key)=\($0.value)" }.joined(separator: " ")
    }

    private func row(_ name: String, _ text: String) -> String {
        "  \(name)\(String(repeating: " ", count: max(1, 10 - name.count)))\(text)"
    }
}
