internal import Cluster
internal import HealthModel

/// Whether this node would start each guest, once, on its current data.
struct GuestAudit {
    /// By path and node, what this check has done about a differing firmware file.
    typealias Copies = [String: [String: FirmwareSpread.Outcome]]

    private(set) var diagnoses: [Check] = []
    private(set) var checks: GuestChecks = GuestChecks()

    private let facts: GuestFacts
    private let local: String
    private let copies: Copies

    init(_ facts: GuestFacts, in cib: CIBReading, of local: String, copies: Copies = [:], hasHook: Bool = true) {
        (self.facts, self.local, self.copies) = (facts, local, copies)
        let peers: [String: GuestChecks] = cib.onlineMembers.filter { $0 != local }.reduce(into: [:]) {
            $0[$1] = GuestChecks(of: $1, in: cib)
        }
        for guest in facts.guests {
            checkAutostart(guest)
            checkOtherWriters(guest)
            guard guest.member.mayStartHere else { continue }
            checks.entries[guest.id, default: GuestChecks.Entry()].sections = guest.definition?.sectionDigests ?? []
            checks.entries[guest.id]?.state = guest.firmware.map(\.digest)
            compareWithRunning(guest)
            checkStart(guest)
            if !hasHook {
                fail(
                    guest,
                    "virsh can start a second copy of \(guest.id) on \(local), where \(LibvirtHook.path) is missing or not executable",
                    run:
                        ShellCommand(
                            "chmod +x \(LibvirtHook.path)",
                            note: "or reinstall Forewarn's package with its configuration files"),
                    "systemctl reload libvirtd")
            }
            checkFirmware(guest, peers: peers.compactMapValues { $0.entries[guest.id]?.state })
        }
        if !checks.entries.isEmpty, !diagnoses.contains(where: { $0.status == .fail }) {
            diagnoses.append(
                Check(
                    .ok, .guestDefinition, "",
                    "\(local) has what it needs to start its \(checks.entries.count) guest(s)."))
        }
    }

    private func update(of guest: GuestFacts.Guest) -> ShellCommand {
        guest.record == nil
            ? ShellCommand("editor \(guest.member.definitionFile.shellWord)", note: "on every node")
            : ShellCommand("forewarn protect vm \(guest.name.shellWord)", on: guest.member.host)
    }

    private mutating func fail(_ guest: GuestFacts.Guest, _ cause: String, run commands: ShellCommand...) {
        diagnoses.append(
            Check(.fail, .guestDefinition, guest.id, cause + ".", affects: .crashRecovery, run: commands))
        if checks.entries[guest.id]?.cause ?? "" == "" {
            checks.entries[guest.id, default: GuestChecks.Entry()].cause = cause
        }
    }

    private mutating func warn(_ guest: GuestFacts.Guest, _ text: String) {
        diagnoses.append(Check(.warn, .guestDefinition, guest.id, text, run: [update(of: guest)]))
    }

    private mutating func checkAutostart(_ guest: GuestFacts.Guest) {
        let disks: Set<String> = guest.definition.map { DomainHardware($0.xml).exclusiveDisks } ?? []
        for name in facts.autostarting.removingDuplicates {
            guard name == guest.name || facts.hardware[name]?.exclusiveDisks.isDisjoint(with: disks) == false else {
                continue
            }
            let risk: String =
                name == guest.name ? "so it can run twice on one disk" : "which writes to a disk of \(guest.id)"
            fail(
                guest, "libvirt on \(local) has autostart on for \(name), \(risk)",
                run:
                    "virsh autostart --disable \(name.shellWord); rm -f \(GuestFacts.autostartLink(of: name).shellWord)"
            )
        }
        if guest.record != nil, facts.defined.contains(guest.name) {
            warn(
                guest,
                "libvirt on \(local) has its own definition of \(guest.name), as after virsh edit. The cluster does not use it."
            )
        }
    }

    /// libvirt calls no hook when a disk is attached to a running domain, but the change starts this check.
    private mutating func checkOtherWriters(_ guest: GuestFacts.Guest) {
        guard guest.member.host != nil || guest.member.mayStartHere, let definition: DomainText = guest.definition
        else { return }
        let disks: Set<String> = DomainHardware(definition.xml).exclusiveDisks
        for name in facts.running where name != guest.name {
            guard facts.hardware[name]?.exclusiveDisks.isDisjoint(with: disks) == false else { continue }
            fail(
                guest, "\(name) on \(local) can write to a disk of \(guest.id), which destroys the data on it",
                run: "virsh domblklist \(name.shellWord)",
                ShellCommand("virsh detach-disk --live \(name.shellWord) TARGET", note: "with that disk's target"))
        }
    }

    /// A change of the running guest survives migrations, but not a restart.
    private mutating func compareWithRunning(_ guest: GuestFacts.Guest) {
        guard facts.running.contains(guest.name), let live: DomainHardware = facts.hardware[guest.name],
            let stored: DomainText = guest.definition
        else { return }
        for change in DomainHardware(stored.xml).differences(from: live) {
            if change.losesData { checks.entries[guest.id]?.hasUnsavedDisks = true }
            if change.isOverlay {
                fail(
                    guest,
                    "\(guest.id) \(change.text), without the writes since that snapshot. Let a running backup finish",
                    run:
                        ShellCommand(
                            "virsh blockcommit --active --pivot \(guest.name.shellWord) \(String(change.key.split(separator: " ").last ?? "").shellWord)",
                            note: "only if a backup has left the snapshot behind")
                )
            } else if change.losesData {
                fail(guest, "\(guest.id) \(change.text)", run: update(of: guest))
            } else {
                warn(guest, "\(guest.id) \(change.text).")
            }
        }
    }

    private mutating func checkStart(_ guest: GuestFacts.Guest) {
        if let defect: String = guest.defect {
            fail(
                guest, "\(guest.id) cannot start on \(local), where \(guest.member.definitionFile) \(defect)",
                run: update(of: guest))
        }
        if !facts.libvirtAnswers {
            fail(
                guest, "\(guest.id) cannot start on \(local), where libvirt does not answer",
                run: "virsh --connect qemu:///system list")
        }
        if let error: String = guest.syntaxError {
            fail(
                guest,
                "\(guest.id) cannot start on \(local), where libvirt rejects \(guest.member.definitionFile) (\(error))",
                run: update(of: guest))
        }
        for lack in guest.lacks {
            fail(guest, "\(guest.id) cannot start on \(local), which \(lack)", run: update(of: guest))
        }
        if guest.definition?.keepsTPMState == false {
            warn(
                guest,
                "libvirt deletes the TPM state of \(guest.id) whenever it stops. Its TPM's backend needs persistent_state='yes'."
            )
        }
    }

    private mutating func checkFirmware(_ guest: GuestFacts.Guest, peers: [String: [String]]) {
        for (index, own) in guest.firmware.enumerated() {
            var digests: [String: String] = peers.filter { $0.value.count == guest.firmware.count }.mapValues {
                $0[index]
            }
            digests[local] = own.digest
            guard let host: String = guest.member.host, digests[host] != GuestChecks.missing else { continue }
            for (node, digest) in digests.sorted(by: <)
            where digest == GuestChecks.missing || digest != digests[host] ?? digest {
                let copy: String = digest == GuestChecks.missing ? "no copy" : "another copy"
                let text: String = "\(node) has \(copy) of the \(own.file.label) of \(guest.id)"
                let byHand: ShellCommand =
                    guest.record == nil
                    ? ShellCommand(
                        "tar -cP \(own.file.path.shellWord) | ssh \(node.shellWord) tar -xP", on: host,
                        note: "if that does not copy it")
                    : update(of: guest)
                switch copies[own.file.path]?[node] {
                case .current, .copied: break
                case .diverged:
                    fail(
                        guest,
                        "\(text), which may be the newer one. If the guest lacks keys or boot entries, stop it and start it on \(node); otherwise replace that copy",
                        run: byHand)
                case .failed(let why):
                    fail(
                        guest, "\(text), and it cannot be updated: \(why.dropLast(why.hasSuffix(".") ? 1 : 0))",
                        run: byHand)
                case nil:
                    diagnoses.append(
                        Check(
                            host == local ? .fail : .warn, .guestFirmware, guest.id,
                            "\(text), which it needs after a crash of \(host).",
                            affects: .crashRecovery,
                            run: [ShellCommand("forewarn check-host", on: host), byHand]))
                }
            }
        }
    }
}
