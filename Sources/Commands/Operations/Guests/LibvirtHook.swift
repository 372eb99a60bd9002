internal import AgentAPI
internal import Cluster
internal import Glibc
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// `forewarn guard-guest`: gathers the facts for `StartGuard` while libvirt waits. It needs no daemon, and must not call the
/// local libvirt.
package struct LibvirtHook {
    static let path: String = "/etc/libvirt/hooks/qemu.d/forewarn"
    /// The exit code of a refusal. After any other failure the guest starts, as it would without the hook.
    private static let refused: Int32 = 77
    private static let savedCIB: String = "/var/lib/pacemaker/cib/cib.xml"
    private static let peerDeadline: Duration = .seconds(5)
    /// For Pacemaker's record of a migration to reach this node.
    private static let recordDeadline: Duration = .seconds(20)

    private let domain: String
    private let isMigration: Bool
    private let cluster: ClusterAccess

    static var isInstalled: Bool { access(path, X_OK) == 0 }

    package init(domain: String, isMigration: Bool, on node: LocalNode) {
        (self.domain, self.isMigration, cluster) = (domain, isMigration, node.cluster)
    }

    /// Reads the domain's XML from standard input.
    /// - Returns: the exit code.
    package func run() async -> Int32 {
        do {
            guard let refusal: String = try await refusal() else { return 0 }
            StandardStream.error.line("forewarn: \(refusal)".withoutControls)
            return Self.refused
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 1
        }
    }

    private func refusal() async throws -> String? {
        let xml: XMLTree = try XMLTree(parsing: Array(AnyIterator { readLine(strippingNewline: false) }.joined().utf8))
        let live: CIBReading? = try? await cluster.read()
        let cib: CIBReading = try live ?? CIBReading(XMLTree(parsing: KernelFile.read(Self.savedCIB, limit: 1 << 28)))
        guard let (guest, name) = guest(DomainHardware(xml), in: cib) else { return nil }
        let placement: GuestPlacement = GuestPlacement(of: guest.id, in: cib)
        guard placement.isExclusive else { return nil }
        let isOrdered: Bool = !isMigration && name == domain && Self.agentStarts(guest.id)
        guard live != nil || !isOrdered else { return nil }
        let local: String = live == nil ? "this node" : try await cluster.localName()
        let control: StartGuard.Control =
            isOrdered ? .starts : live == nil ? .unknown : try await control(of: guest.id, on: local, placement)
        let rule: StartGuard = StartGuard(
            guest: name, resource: guest.id, domain: domain, local: local, control: control)
        guard !isMigration else { return rule.refusalToReceive }
        return await rule.refusalToStart { await answers(about: name, placement, local: local) }
    }

    private func guest(_ hardware: DomainHardware, in cib: CIBReading) -> (ManagedGuest, name: String)? {
        let all: [(ManagedGuest, name: String)] = ManagedGuest.all(in: cib).map { guest in
            let recorded: String? = DiskRecord(of: guest, in: cib).domain
            return (guest, recorded ?? GuestFiles.domainName(in: guest.definitionFile) ?? guest.domainNames[0])
        }
        let disks: Set<String> = Set(hardware.disks.filter { hardware.parts[$0.key]?.isShareable != true }.values)
        return all.first { $0.name == domain }
            ?? all.first { DiskRecord(of: $0.0, in: cib).disks?.values.contains(where: disks.contains) == true }
    }

    private func control(of id: String, on local: String, _ placement: GuestPlacement) async throws
        -> StartGuard.Control
    {
        if isMigration
            ? placement.isMigrating(to: local) || !placement.recordsMigrations : placement.isSettled(on: local)
        {
            return .expects
        }
        guard let state: ResourceView = try await cluster.resources().first(where: { $0.id == id }), state.managed
        else {
            return .none
        }
        if isMigration, try await awaitsRecord(of: id, on: local) { return .expects }
        let isDisabled: Bool = placement.isDisabled && state.nodes.isEmpty
        return isDisabled ? .keepsStopped : .keepsElsewhere
    }

    /// Pacemaker starts an operation without waiting for its record.
    private func awaitsRecord(of id: String, on local: String) async throws -> Bool {
        let deadline: ContinuousClock.Instant = .now + Self.recordDeadline
        while true {
            let isIdle: Bool = (try? await cluster.isIdle()) == true
            if GuestPlacement(of: id, in: try await cluster.read()).isMigrating(to: local) { return true }
            guard !isIdle, .now < deadline else { return false }
            try await Task.sleep(for: .milliseconds(200))
        }
    }

    private func answers(about name: String, _ placement: GuestPlacement, local: String) async -> [String: StartGuard
        .Answer]
    {
        await withTaskGroup(of: (String, StartGuard.Answer).self) { group in
            for node in placement.rivals(of: local) {
                var libvirt: Hypervisor = Hypervisor(remote: placement.uri(of: node))
                libvirt.deadline = Self.peerDeadline
                let unanswered: StartGuard.Answer = placement.isReported(on: node) ? .runs : .silent
                group.addTask { [libvirt] in
                    guard let running: [String] = try? await libvirt.names() else { return (node, unanswered) }
                    return (node, running.contains(name) ? .runs : .doesNotRun)
                }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    private static func agentStarts(_ id: String) -> Bool {
        func words(_ file: String, of process: String) -> [String] {
            ((try? KernelFile.read("/proc/\(process)/\(file)", limit: 1 << 20)) ?? []).split(separator: 0).map {
                String(decoding: $0, as: UTF8.self)
            }
        }
        return ((try? KernelFile.names(in: "/proc")) ?? []).filter { Int($0) != nil }.contains { process in
            let command: [String] = words("cmdline", of: process)
            return command.last == "start" && command.contains { $0.hasSuffix("/VirtualDomain") }
                && words("environ", of: process).contains("OCF_RESOURCE_INSTANCE=\(id)")
        }
    }
}
