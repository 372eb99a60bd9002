internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Whether this node's DRBD resources keep every acknowledged write through a failover.
struct DRBDCheck {
    var run: ProgramRunner = ProgramRunner(result: { await SystemProgram.run($0, input: $1, deadline: .seconds(60)) })

    func diagnoses(_ cib: CIBReading) async -> [Check] {
        guard run.isInstalled("drbdadm") else { return [] }
        let managed: [[String: String]] = cib.primitives.filter { $0.agent.isDRBD }.map(\.parameters)
        var found: [Check] = await StaleCopies.diagnoses(cib, run: run)
        for (file, resources) in Dictionary(grouping: managed, by: { $0["drbdconf"] }) {
            do {
                let configuration: DRBDConfiguration = try await DRBDConfiguration(run, file: file)
                for name in resources.compactMap({ $0["drbd_resource"] }) where configuration.names.contains(name) {
                    found += await diagnoses(of: name, in: configuration)
                    found += await slowHandler(
                        of: name, in: configuration, featureSet: cib.tree["crm_feature_set"] ?? "")
                }
            } catch {
                found.append(
                    Check(
                        .warn, .drbdProtocol, "", "DRBD's configuration cannot be checked: \(error)",
                        run: ["drbdadm dump"]))
            }
        }
        return found
    }

    func diagnoses(of name: String, in configuration: DRBDConfiguration) async -> [Check] {
        let edit: [ShellCommand] = [
            ShellCommand("editor /etc/drbd.d/*.res", note: "on every node, then: drbdadm adjust \(name.shellWord)")
        ]
        // The kernel may not have the files' settings yet.
        let active: [[Substring]] = ((try? await run.lines(["drbdsetup", "show", "--show-defaults", name])) ?? []).map {
            $0.split { $0.isWhitespace || $0 == ";" }
        }
        func values(_ option: String, default standard: String) -> [String] {
            [configuration.option(option, of: name) ?? standard]
                + active.filter { $0.count > 1 && $0[0] == option }.map { String($0[1]) }
        }
        var found: [Check] = []
        if let weak: String = values("protocol", default: "C").first(where: { $0.uppercased() != "C" }) {
            found.append(
                Check(
                    .fail, .drbdProtocol, name,
                    "DRBD resource \(name) uses protocol \(weak), so a failover can lose acknowledged writes. Set protocol C.",
                    affects: .crashRecovery, run: edit))
        } else {
            found.append(Check(.ok, .drbdProtocol, name, "DRBD resource \(name) uses protocol C."))
        }
        let (status, text): (Check.Status, String) = fencing(
            of: name, policies: values("fencing", default: "dont-care"), in: configuration)
        found.append(
            Check(
                status, .drbdFencing, name, "DRBD resource \(name) \(text)", affects: .crashRecovery,
                run: status == .ok ? [] : edit))
        return await found + splitBrain(of: name, minors: configuration.minors(of: name))
    }

    /// From feature set 3.18 (Pacemaker 2.1.7) on, a node's state has timestamps, which older scripts cannot read.
    func slowHandler(of name: String, in configuration: DRBDConfiguration, featureSet: String) async -> [Check] {
        func numbers(_ text: String) -> [Int] { text.split { !$0.isNumber }.compactMap { Int($0) } }
        guard configuration.option("fence-peer", of: name)?.contains("crm-fence-peer") == true,
            !numbers(featureSet).lexicographicallyPrecedes([3, 18]),
            let version: String = try? await run.lines(["drbdadm", "--version"]).first(where: {
                $0.hasPrefix("DRBDADM_VERSION=")
            }),
            numbers(version).lexicographicallyPrecedes([9, 28])
        else { return [] }
        return [
            Check(
                .warn, .drbdFencing, name,
                "DRBD resource \(name) waits 90 s whenever it loses its peer, because the fence-peer script of drbd-utils before 9.28 cannot read the node states of Pacemaker 2.1.7 and later. Set fence-peer \"\(DRBDLayout.fenceHandler)\", or upgrade drbd-utils.",
                run: [ShellCommand("editor /etc/drbd.d/*.res", note: "on every node")])
        ]
    }

    private func fencing(of name: String, policies: [String], in configuration: DRBDConfiguration) -> (
        Check.Status, String
    ) {
        func option(_ option: String) -> String? { configuration.option(option, of: name) }
        let risk: String = "so the cluster can promote a stale copy after the replication link has failed."
        guard option("quorum") ?? "off" == "off" else { return (.ok, "uses DRBD's quorum.") }
        guard !policies.contains("dont-care"), let handler: String = option("fence-peer") else {
            return (
                .fail,
                "has no fencing, \(risk) Set fencing resource-and-stonith, with the handlers crm-fence-peer.sh and crm-unfence-peer.sh from /usr/lib/drbd (.9.sh for DRBD 9)."
            )
        }
        let program: String = String(handler.prefix { !$0.isWhitespace && $0 != ";" })
        guard !program.hasPrefix("/") || FileName.exists(program) else {
            return (.fail, "has a fence-peer handler that does not exist (\(program)), \(risk)")
        }
        if option("allow-two-primaries") == "yes", policies.contains("resource-only") {
            return (
                .warn,
                "allows two primaries, which both keep writing when the link fails. Set fencing resource-and-stonith."
            )
        }
        guard option("unfence-peer") != nil || option("after-resync-target")?.contains("unfence") == true else {
            return (
                .warn,
                "has no unfence handler, so failover stays blocked after a resynchronisation. Add crm-unfence-peer.sh as after-resync-target (DRBD 9: crm-unfence-peer.9.sh as unfence-peer)."
            )
        }
        return (.ok, "fences a stale copy.")
    }

    /// One side of a split brain may keep waiting for a connection, and only the kernel log names the cause.
    private func splitBrain(of name: String, minors: [Int]) async -> [Check] {
        // In DRBD 8.4, `drbdsetup status` omits a connection that is StandAlone.
        let state: String = ((try? await run.lines(["drbdsetup", "events2", "--now", name])) ?? []).joined(
            separator: " ")
        guard state.replacing("connection:Connected", with: "").contains("connection:") else { return [] }
        let last: String? = try? await run.lines(["dmesg"]).last { line in
            minors.contains { line.contains("drbd\($0):") || line.contains("drbd\($0) ") }
                && (line.contains("Split-Brain") || line.contains("drbd_sync_handshake"))
        }
        let isSplit: Bool = last?.contains("unresolved") == true
        guard isSplit || state.contains("StandAlone") else { return [] }
        let word: String = name.shellWord
        let repair: [ShellCommand] = [
            ShellCommand(
                "drbdadm disconnect \(word); drbdadm secondary \(word) && drbdadm connect --discard-my-data \(word)",
                note: "only on the node whose changes you give up"),
            ShellCommand("drbdadm adjust \(word)", note: "on the other node"),
        ]
        return [
            Check(
                .fail, .drbdSplitBrain, name,
                "DRBD resource \(name) "
                    + (isSplit
                        ? "has a split brain: both copies were changed, and nothing is replicated. Choose the copy to keep."
                        : "is StandAlone, as after a split brain, and will not reconnect by itself."),
                run: isSplit ? repair : ["drbdadm adjust \(word)"])
        ]
    }
}
