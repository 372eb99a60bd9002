internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// Adds a quorum device with pcs, which distributes the certificates and corosync.conf.
struct QuorumDeviceSetup {
    let host: String
    var run: ProgramRunner = ProgramRunner()
    let votes: () async -> Bool
    var isConfigured: () -> Bool = { TotemTimes.read().hasQuorumDevice }
    var port: UInt16 = 5403
    var patience: Duration = .seconds(120)

    var command: [String] { ["pcs", "quorum", "device", "add", "model", "net", "host=\(host)", "algorithm=ffsplit"] }

    /// - Returns: false if the cluster has this device already.
    func isNeeded(cib: CIBReading, corosync: CorosyncSection, sbd: SBDSettings?) async throws -> Bool {
        if !corosync.sections("quorum", "device").isEmpty {
            let present: String? = corosync.sections("quorum", "device", "net").last?["host"]
            guard present == host else {
                throw OperationsError(
                    "The cluster already has the quorum device \(present ?? "of another model"). To replace it, first run: pcs quorum device remove"
                )
            }
            guard await votes() else {
                throw OperationsError(
                    "The quorum device \(host) is configured, but does not vote. See corosync-qdevice-tool -s on each node."
                )
            }
            return false
        }
        try requireSuitable(cib, corosync: corosync, sbd: sbd)
        try run.require("pcs", from: "pcs")
        try run.require("corosync-qdevice", from: "corosync-qdevice")
        guard ServiceContact.tcp.answers(host: host, port: port, within: .seconds(5)) == true else {
            throw OperationsError(
                "\(host) does not answer on TCP port \(port). Check the name and the firewall, and that corosync-qnetd runs there."
            )
        }
        return true
    }

    /// pcs drops `two_node`, so a device that does not vote would leave the survivor of a crash without quorum.
    func add(members: [String], password: (String) -> Secret?) async throws {
        for name in members + [host] where await !run.result(["pcs", "status", "pcsd", name], nil).succeeded {
            let login: [String] = ["pcs", "host", "auth", name, "-u", "hacluster"]
            guard let secret = password("Password of the user hacluster on \(name)") else {
                throw OperationsError(
                    "pcs is not logged in to \(name). Start pcsd there, and run: \(login.joined(separator: " "))")
            }
            try await run.succeed(login, input: secret.withUnsafeBytes { Array($0) } + [0x0A])
        }
        do {
            try await run.succeed(command)
            let end: ContinuousClock.Instant = .now + patience
            while await !votes() {
                guard .now < end else {
                    throw OperationsError(
                        "\(host) does not vote for every node. See journalctl -u corosync-qdevice on each.")
                }
                try await Task.sleep(for: .seconds(1))
            }
        } catch  where isConfigured() {
            let isRemoved: Bool = await run.result(["pcs", "quorum", "device", "remove"], nil).succeeded
            throw OperationsError(
                "\(error) "
                    + (isRemoved
                        ? "The quorum device was removed again."
                        : "A crash may not be recovered until you run: pcs quorum device remove"))
        }
    }

    private func requireSuitable(_ cib: CIBReading, corosync: CorosyncSection, sbd: SBDSettings?)
        throws(OperationsError)
    {
        let own: [String] = corosync.sections("nodelist", "node").flatMap(\.ringAddresses).map(\.address)
        let address: String = InternetAddress.find(host) ?? host
        guard !cib.memberNames.contains(host), !own.contains(where: { InternetAddress.find($0) ?? $0 == address })
        else {
            throw OperationsError(
                "\(host) is a node of this cluster, and its vote would fail with it. Use a machine outside the cluster."
            )
        }
        guard cib.memberNames.count.isMultiple(of: 2) else {
            throw OperationsError(
                "\(cib.memberNames.count) nodes cannot split evenly, so they need no quorum device. Leave out that option."
            )
        }
        if let absent = cib.memberNames.first(where: { !cib.onlineMembers.contains($0) }) {
            throw OperationsError(
                "\(absent) is not online, so the cluster could lose quorum during the change. Start Pacemaker there first."
            )
        }
        let wait: Duration = TotemTimes("").quorumDeviceSync
        if FencingConfiguration(cib).runsSBD, let sbd, sbd.devices.isEmpty, sbd.watchdogTimeout <= wait {
            throw OperationsError(
                "sbd would reset a node that waits for the quorum device. First raise SBD_WATCHDOG_TIMEOUT above \(ClusterTime.text(wait)), and Pacemaker's watchdog timeout to twice that."
            )
        }
    }
}
