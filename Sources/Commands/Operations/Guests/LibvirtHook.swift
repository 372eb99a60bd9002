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
    /// libvirt has just announced a migration of this name. An offline one is followed by nothing.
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
        guard let (guest, names) = guest(DomainHardware(xml), in: cib) else { return nil }
        let placement: GuestPlacement = GuestPlacement(of: guest.id, in: cib)
        guard placement.isExclusive else { return nil }
        let name: String = names.contains(domain) ? domain : names[0]
        let isOrdered: Bool = name == domain && Self.agentStarts(guest.id)
        guard live != nil || !isOrdered else { return nil }
        let local: String = live == nil ? "this node" : try await cluster.localName()
        let control: StartGuard.Control =
            isOrdered ? .starts : live == nil ? .unknown : try await control(of: guest.id, on: local, placement)
        let rule: StartGuard = StartGuard(
            guest: name, resource: guest.id, domain: domain, local: local, control: control)
        func ask() async -> [String: StartGuard.Answer] {
            var found: [String: StartGuard.Answer] = await answers(
                of: placement.rivals(of: local, isOrdered: isOrdered), about: names, placement)
            if RunningGuests().names?.contains(where: { $0 != domain && names.contains($0) }) == true {
                found[local] = .runs
            }
            return found
        }
        return await isMigration && !isOrdered ? rule.refusalToReceive(ask: ask) : rule.refusalToStart(ask: ask)
    }

    /// - Returns: with the guest, the name in its definition and the one under which it last ran.
    private func guest(_ hardware: DomainHardware, in cib: CIBReading) -> (ManagedGuest, names: [String])? {
        let all: [(ManagedGuest, names: [String])] = ManagedGuest.all(in: cib).map { guest in
            let names: [String] = [
                GuestFiles.domainName(in: guest.definitionFile), DiskRecord(of: guest, in: cib).domain,
            ]
            .compactMap(\.self).removingDuplicates
            return (guest, names.isEmpty ? guest.domainNames : names)
        }
        let disks: Set<String> = Set(hardware.disks.filter { hardware.parts[$0.key]?.isShareable != true }.values)
        return all.first { $0.names[0] == domain } ?? all.first { $0.names.contains(domain) }
            ?? all.first { DiskRecord(of: $0.0, in: cib).disks?.values.contains(where: disks.contains) == true }
    }

    private func control(of id: String, on local: String, _ placement: GuestPlacement) async throws
        -> StartGuard.Control
    {
        if isMigration, placement.isBeingMigrated(to: local) { return .migrates }
        let isFollowed: Bool =
            isMigration
            ? placement.isMigrating(to: local) || !placement.recordsMigrations : placement.isSettled(on: local)
        if isFollowed { return .expects }
        guard let state: ResourceView = try await cluster.resources().first(where: { $0.id == id }), state.managed
        else {
            return .none
        }
        if isMigration, try await awaitsRecord(of: id, on: local) { return .migrates }
        let isDisabled: Bool = placement.isDisabled && state.nodes.isEmpty
        return isDisabled ? .keepsStopped : .keepsElsewhere
    }

    /// Pacemaker starts an operation without waiting for its record.
    private func awaitsRecord(of id: String, on local: String) async throws -> Bool {
        let deadline: ContinuousClock.Instant = .now + Self.recordDeadline
        while true {
            let isIdle: Bool = (try? await cluster.isIdle()) == true
            if GuestPlacement(of: id, in: try await cluster.read()).isBeingMigrated(to: local) { return true }
            guard !isIdle, .now < deadline else { return false }
            try await Task.sleep(for: .milliseconds(200))
        }
    }

    private func answers(of nodes: [String], about names: [String], _ placement: GuestPlacement) async
        -> [String: StartGuard.Answer]
    {
        await withTaskGroup(of: (String, StartGuard.Answer).self) { [isMigration] group in
            for node in nodes {
                var libvirt: Hypervisor = Hypervisor(remote: placement.uri(of: node))
                libvirt.deadline = Self.peerDeadline
                let unanswered: StartGuard.Answer = placement.isReported(on: node) ? .runs : .silent
                group.addTask { [libvirt] in
                    (node, (try? await Self.answer(of: libvirt, about: names, asksForJob: isMigration)) ?? unanswered)
                }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    /// By name, because a listing waits for every domain whose own hook is running.
    private static func answer(of libvirt: Hypervisor, about names: [String], asksForJob: Bool) async throws
        -> StartGuard.Answer
    {
        for name in names where try await libvirt.domain(name)?.isRunning == true {
            let job: String = asksForJob ? (try? await libvirt.virsh(["domjobinfo", "--domain", name])) ?? "" : ""
            return Hypervisor.fields(job)["Operation"] == "Outgoing migration" ? .sends : .runs
        }
        return .doesNotRun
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
