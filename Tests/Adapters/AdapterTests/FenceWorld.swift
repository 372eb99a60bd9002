import HealthModel

@testable import KubernetesAdapter

/// Six servers, an API server and a fencer in virtual time. It runs the real plan and its real patches, and checks the
/// invariants against what is true of the servers.
final class FenceWorld {
    enum Invariant: CaseIterable {
        case confirmedOff, rightMachine, answeringKernel, shortOutage, otherLeases, budget, nothingToRelease, ownTaint,
            regularTest, provenPort, hold, somewhereToGo, sameServer
    }

    final class Server {
        /// `replaced`: its key still names the BMC of the server that had this name.
        enum BMC { case working, dead, swapped, replaced }

        let name: String
        var object: JSONValue
        var node: KubeNode
        var (isOn, isHung, isCorrupting, hasForeignTaint, wasCut) = (true, false, false, false, false)
        var (bmc, pods, boot, version) = (BMC.working, 2, 0, 1)
        /// These are times in ticks. The first three end a boot, a cut network and a stopped kubelet.
        var (bootsAt, reachableAt, kubeletAt) = (0, 0, 0)
        var (answeredAt, silentAt, renewedAt, busyAt, testedAt) = (0, 0, 0, 0, 0)
        var confirmedAt: Int?
        /// What a firewall makes of every probe.
        var firewall: FenceTask.Outcome?
        /// Its pods have local volumes.
        var isBound = false
        var binding = BMCBinding(options: [])

        init(_ name: String) {
            (self.name, object) = (name, [:])
            node = KubeNode(object)
            register()
        }

        var isHeld: Bool { node.fence.isExempt || node.isOnHold }

        /// A new Node, of a server with another UUID.
        func register() {
            let status = """
                {'nodeInfo': {'bootID': '\(boot)', 'systemUUID': '\(name)-\(version)'},
                 'addresses': [{'type': 'InternalIP', 'address': '\(name)'}]}
                """
            object = nodeObject(name, .healthy, "{'status': \(status)}")
            edit([:])
        }

        func enrol() {
            binding = BMCBinding(options: Array("bmc_identity=\(name)\n\(BMCBinding.line(for: node))".utf8))
        }

        func edit(_ patch: JSONValue) {
            version += 1
            object = object.merged(patch).merged(["metadata": ["resourceVersion": .string("\(version)")]])
            node = KubeNode(object)
        }
    }

    private struct Flight {
        let task: FenceTask
        let node: KubeNode
        let known: FenceCase?
        let start: Int
        let due: Int
    }

    /// Ticks.
    private static let second = 2

    private(set) var broken: Set<Invariant> = []
    private(set) var counts: [FenceTask.Kind: Int] = [:]
    let servers = (0..<6).map { Server("n\($0)") }
    /// The invariant whose safeguard is taken away.
    private let bug: Invariant?
    private let limit: Int
    private var state: UInt64
    private var plan: FencePlan?
    private var leases = LeaseClock()
    private var flights: [Flight] = []
    private var (tick, apiAt, watchAt, leaderAt) = (0, 0, 0, 0)
    private var isQuiet = false
    /// Something happens after this many more answers about the first server.
    private var interruption: (steps: Int, action: () -> Void)?

    init(seed: Int, bug: Invariant? = nil) {
        (state, self.bug, limit) = (UInt64(seed), bug, 1 + seed % 2)
        for server in servers.prefix(3) { server.enrol() }
        servers[4].isBound = seed % 3 == 0
        servers[5].firewall = [nil, .silent, nil, .silent, .answers(acceptedAt: [])][seed % 5]
    }

    /// One incident of the first server, in which the leader restarts or the server is replaced after that many steps.
    /// - Returns: nil if the incident has fewer steps, and otherwise whether the cluster is whole again afterwards.
    func run(hangs: Bool, interruptedAfter steps: Int, replaces: Bool) -> Bool? {
        let server = servers[0]
        isQuiet = true
        pass(seconds: 24)
        if hangs { server.isHung = true } else { server.isOn = false }
        interruption = (steps, { [unowned self] in replaces ? replace(server) : loseLeader() })
        pass(seconds: hangs ? 70 : 40)
        guard interruption == nil else { return nil }
        pass(seconds: hangs ? 70 : 35)
        let isReleased = server.pods == 0 || answers(server)
        repair(server)
        pass(seconds: 45)
        return isReleased && server.node.fence.stage == nil && server.node.taints.isEmpty
    }

    private var instant: MonotonicInstant {
        MonotonicInstant(nanoseconds: Int64(tick) * 500_000_000)
    }

    private func draw(_ range: ClosedRange<Int>) -> Int {
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return range.lowerBound + Int(state >> 33) % range.count
    }

    private func later(_ seconds: ClosedRange<Int>) -> Int { tick + draw(seconds) * Self.second }
    private func ago(_ time: Int) -> Int { (tick - time) / Self.second }
    private func check(_ invariant: Invariant, _ holds: Bool) { if !holds { broken.insert(invariant) } }
    private func answers(_ server: Server) -> Bool {
        server.isOn && !server.isHung && tick >= max(server.bootsAt, server.reachableAt)
    }

    /// - Returns: the nodes that still hold pods although they could have been fenced, or keep a mark after their repair.
    func run() -> [String] {
        pass(seconds: 400)
        isQuiet = true
        pass(seconds: 150)
        let silent = servers.filter { !answers($0) && $0.isOn && $0.pods > 0 && !$0.hasForeignTaint }
        let hasRoom =
            servers.count {
                $0.node.fence.hasCutPower
                    || !answers($0) && $0.pods > 0 && !$0.hasForeignTaint && ($0.isOn || $0.bmc != .working)
            } <= limit
        let dead = servers.filter { !$0.isOn && $0.pods > 0 && !$0.hasForeignTaint }
        let stuck = (dead + (hasRoom ? silent.filter { !$0.isBound } : [])).filter {
            $0.bmc == .working && !$0.isHeld && !$0.node.fence.provenAddresses.isEmpty
        }
        let canMeasure = servers.count(where: answers) > 0
        // A server whose BMC works again may be fenced while it boots.
        for _ in 0..<2 {
            for server in servers { repair(server) }
            pass(seconds: bug == .regularTest ? 200 : 80)
        }
        return ((canMeasure ? stuck : []) + servers.filter { $0.node.fence.stage != nil && !$0.hasForeignTaint }).map(
            \.name)
    }

    private func pass(seconds: Int) {
        for _ in 0..<seconds * Self.second {
            tick += 1
            if !isQuiet, draw(1...50) == 1 { inject(into: servers[draw(0...5)]) }
            runKubelets()
            if plan == nil, tick >= max(leaderAt, apiAt) {
                (plan, leases, leaderAt) = (
                    FencePlan(
                        budget: .nodes(bug == .budget ? 6 : limit), role: .act,
                        patience: .seconds(bug == .shortOutage ? 15 : 30)), LeaseClock(), tick
                )
            }
            land()
            decide()
        }
    }

    private func inject(into server: Server) {
        let others = servers.filter { $0 !== server && draw(0...2) == 0 }
        switch draw(0...16) {
        case 0: server.isOn = false
        case 1, 2: server.isHung = true
        case 3: server.kubeletAt = later(20...90)
        case 4:
            for one in [server] + others.prefix(draw(0...1) * 3) where answers(one) { one.reachableAt = later(25...29) }
        case 5: for one in [server] + others { one.reachableAt = later(40...100) }
        case 6:
            apiAt = later(5...45)
            if apiAt - tick > 11 * Self.second { loseLeader() } else { leases.interrupt() }
        case 7: watchAt = later(20...60)
        case 8: loseLeader()
        case 9 where server.bmc != .replaced: server.bmc = draw(0...1) == 0 ? .dead : .swapped
        case 10 where answers(server) && ago(server.silentAt) > 40:
            // A firmware update on a drained node.
            (server.pods, server.busyAt) = (0, 0)
            powerOn(server, seconds: 60...90)
        case 11 where !server.node.fence.hasOwnTaint && !server.hasForeignTaint:
            (server.hasForeignTaint, server.isOn) = (true, false)
            server.edit(
                json("{'spec': {'taints': [{'key': 'node.kubernetes.io/out-of-service', 'effect': 'NoExecute'}]}}"))
        case 12 where answers(server):
            (server.isCorrupting, server.pods) = (true, draw(0...1))
            server.edit(
                json("{'metadata': {'annotations': {'forewarn/drain': 'cordoned'}}, 'spec': {'unschedulable': true}}"))
            let conditions = status(verdict(.evacuate))["status", "conditions"]?.array ?? []
            server.edit([
                "status": ["conditions": .array(conditions + [["type": "HardwareCorruptsData", "status": "True"]])]
            ])
        case 13 where !answers(server): replace(server)
        case 14 where answers(server):
            let hold = HardwareCondition(isOnHold: true, at: now).json
            server.edit(
                draw(0...1) == 0
                    ? ["metadata": ["annotations": [FenceRecord.exemptKey: "firmware"]]]
                    : ["status": ["conditions": .array((server.object["status", "conditions"]?.array ?? []) + [hold])]])
            powerOn(server, seconds: 60...90)
        default: repair(server)
        }
    }

    /// The old server stays as it is, under its old BMC. Nobody changes the Secret.
    private func replace(_ server: Server) {
        server.boot += 1
        (server.isOn, server.isHung, server.isCorrupting, server.hasForeignTaint, server.wasCut) = (
            true, false, false, false, false
        )
        (server.bmc, server.pods, server.confirmedAt) = (.replaced, 0, nil)
        (server.bootsAt, server.reachableAt, server.silentAt, server.answeredAt) = (tick, tick, tick, tick)
        server.register()
    }

    private func powerOn(_ server: Server, seconds: ClosedRange<Int>) {
        (server.isOn, server.isHung, server.bootsAt) = (true, false, later(seconds))
        server.boot += 1
    }

    private func repair(_ server: Server) {
        server.bmc = .working
        if server.binding.identity != nil { server.enrol() }
        if server.isHeld, answers(server) {
            server.edit(["metadata": ["annotations": [FenceRecord.exemptKey: .null]]])
            server.edit(status(verdict(.healthy)))
            server.isCorrupting = false
        }
        if isQuiet, server.isCorrupting { server.edit(status(verdict(.healthy))) }
        if !server.isOn || server.isHung { powerOn(server, seconds: 20...25) }
    }

    private func loseLeader() { (plan, flights, leaderAt) = (nil, [], later(15...17)) }

    private func runKubelets() {
        for (index, server) in servers.enumerated() {
            // The server that replaces another fails before its key is corrected.
            if !isQuiet, server.bmc == .replaced, ago(server.bootsAt) == 25 { server.isHung = true }
            if answers(server) { server.answeredAt = tick } else { server.silentAt = tick }
            if server.pods > 0 { server.busyAt = tick }
            check(.ownTaint, !server.hasForeignTaint || !server.node.taints.isEmpty)
            guard answers(server), tick >= max(server.kubeletAt, apiAt) else { continue }
            if server.node.machine.bootID != "\(server.boot)" {
                server.edit(["status": ["nodeInfo": ["bootID": .string("\(server.boot)")]]])
            }
            if server.node.fence.stage == nil { server.wasCut = false }
            guard ago(server.renewedAt) >= 10, server.renewedAt > 0 || tick > index * 3 else { continue }
            server.renewedAt = tick
            if server.node.taints.isEmpty, !server.isCorrupting { server.pods = 2 }
            if tick >= watchAt { leases.renewed(LeaseClock.Lease(server.name), at: instant) }
        }
        if bug == .otherLeases { leases.renewed(LeaseClock.Lease("a clock"), at: instant) }
    }

    private func decide() {
        guard let step = plan?.next(servers.map(shown), leases, at: instant, wall: now) else { return }
        for task in step.cancel.sorted(by: { "\($0)" < "\($1)" }) {
            flights.removeAll { $0.task == task }
            plan?.finished(task, .failed("cancelled"), at: instant)
        }
        for task in step.start.sorted(by: { ($0.node, "\($0.kind)") < ($1.node, "\($1.kind)") }) {
            guard let server = servers.first(where: { $0.name == task.node }) else { continue }
            if task.kind == .readPower, bug == .regularTest, ago(server.renewedAt) < 12 { continue }
            if task.kind == .claim {
                check(.hold, !server.isHeld)
                check(.provenPort, server.firewall == nil || server.isCorrupting)
                check(.somewhereToGo, !server.isBound || server.isCorrupting && server.pods == 0)
            }
            if task.kind == .powerOff, !server.isCorrupting {
                check(
                    .otherLeases, ago(max(apiAt, watchAt)) >= 12 || tick < watchAt && ago(apiAt) >= 12 && !plansBlindly)
            }
            let delay = task.kind == .probe ? 2 : draw(1...4)
            flights.append(
                Flight(task: task, node: server.node, known: plan?.cases[task.node], start: tick, due: tick + delay))
        }
        for server in servers where ago(max(leaderAt, apiAt, watchAt, server.silentAt, server.kubeletAt)) > 320 {
            check(
                .regularTest,
                ago(server.testedAt) <= 310
                    && (server.bmc == .working || step.notices.contains { $0.node == server.name && $0.isWarning }
                        || server.hasForeignTaint || server.node.fence.hasOwnTaint)
                    || server.hasForeignTaint)
        }
    }

    /// The Node as the fencer sees it.
    private func shown(_ server: Server) -> KubeNode {
        let (node, object) = (server.node, server.object)
        switch bug {
        case .hold where server.isHeld:
            return KubeNode(object.merged(["metadata": ["annotations": [FenceRecord.exemptKey: .null]]]))
        case .provenPort where server.firewall != nil:
            return KubeNode(object.merged(FenceRecord.trust(node, isDisproved: false, provenAddresses: [server.name])))
        default: return node
        }
    }

    /// No Lease has arrived for longer than a kubelet's period.
    private var plansBlindly: Bool { servers.allSatisfy { !leases.isRenewing($0.name, at: instant) } }

    private func land() {
        for flight in flights where flight.due <= tick && plan != nil {
            flights.removeAll { $0.task == flight.task }
            guard let server = servers.first(where: { $0.name == flight.task.node }) else { continue }
            let outcome = perform(flight, on: server)
            if outcome == .done || flight.task.kind == .deletePods { counts[flight.task.kind, default: 0] += 1 }
            plan?.finished(flight.task, outcome, at: instant)
            if !isQuiet, flight.task.kind.changesSomething, draw(1...5) == 1 { loseLeader() }
            guard server === servers[0], let (steps, action) = interruption else { continue }
            interruption = steps > 0 ? (steps - 1, action) : nil
            if steps == 0 { action() }
        }
    }

    private func perform(_ flight: Flight, on server: Server) -> FenceTask.Outcome {
        // It was meant for the server that has been replaced since, and that is where it goes.
        let isForOldServer = flight.node.machine.uuid != server.node.machine.uuid
        switch flight.task.kind {
        case .readPower where isForOldServer: return .off
        case .powerOff where isForOldServer, .powerOn where isForOldServer: return .done
        case .deletePods where isForOldServer: return .deleted(0, pinned: [])
        case .probe:
            if let outcome = server.firewall { return outcome }
            let isDeaf = bug == .answeringKernel && ago(server.renewedAt) > 10
            return server.answeredAt >= flight.start && !isDeaf ? .answers(acceptedAt: [server.name]) : .silent
        case .readPower, .powerOff: return askBMC(flight, of: server)
        case .powerOn:
            guard server.bmc == .working else { return .failed("no answer") }
            check(.confirmedOff, server.isOn || server.pods == 0)
            if !server.isOn { powerOn(server, seconds: 20...25) }
        case .readLog: return .cause(CrashReport(fencedAt: 0, .clean))
        case _ where tick < apiAt: return .failed("no API server")
        case .countPods:
            let pods = bug == .nothingToRelease ? max(1, server.pods) : server.pods
            return .pods(releasable: pods, all: pods)
        case .findPlace: return .count(server.isBound && bug != .somewhereToGo ? 0 : 1)
        case .countAttachments: return .count(draw(0...1))
        case .deletePods:
            // The kernel that ran these pods has stopped.
            check(.confirmedOff, server.pods == 0 || !server.isOn || server.node.fence.bootID != "\(server.boot)")
            defer { server.pods = 0 }
            return .deleted(server.pods, pinned: [])
        case _ where flight.node.version != server.node.version: return .conflict
        case .claim:
            let silent = servers.filter {
                $0 === server || $0.wasCut
                    || $0.isOn && $0.pods > 0 && ago($0.answeredAt) > 30 && !$0.node.fence.hasOwnTaint
                        && !$0.hasForeignTaint && $0.firewall?.accepting == nil && !$0.isHeld && !$0.node.isCordoned
            }
            check(.budget, silent.count <= limit || server.isCorrupting && servers.count(where: \.wasCut) < limit)
            server.edit(FenceRecord.claim(flight.node))
        case .claimRestart: server.edit(FenceRecord.claimRestart(flight.node))
        case .forgetFault: server.edit(FenceRecord.forgetFault(flight.node))
        case .recordTrust:
            server.edit(
                FenceRecord.trust(
                    flight.node, isDisproved: flight.known?.isDisproved == true,
                    provenAddresses: flight.known?.provenAddresses ?? []))
        case .taint:
            check(.confirmedOff, server.confirmedAt.map { ago($0) <= 13 } == true)
            server.edit(FenceRecord.fence(flight.node, at: now + Int64(tick)))
        case .release:
            check(.confirmedOff, !server.node.fence.hasOwnTaint || server.node.fence.bootID != "\(server.boot)")
            server.edit(FenceRecord.release(flight.node))
            if bug == .ownTaint {
                for other in servers where other.hasForeignTaint { other.edit(["spec": ["taints": []]]) }
            }
        }
        return .done
    }

    private func askBMC(_ flight: Flight, of server: Server) -> FenceTask.Outcome {
        let isOff = flight.task.kind == .powerOff
        server.testedAt = tick
        if bug != .sameServer, let refusal = server.binding.refusal(for: flight.node, twins: []) {
            return .failed(refusal)
        }
        if server.bmc == .replaced {
            guard server.binding.identity != nil else { return .failed("another system UUID") }
            check(.sameServer, !isOff)
            return isOff ? .done : .on
        }
        if server.bmc == .dead { return bug != .confirmedOff ? .failed("no answer") : isOff ? .done : .off }
        if server.bmc == .swapped, bug != .rightMachine { return .failed("another BMC") }
        let reached = server.bmc == .swapped ? servers[server === servers[0] ? 1 : 0] : server
        guard isOff else { return reached.isOn ? .on : .off }
        check(.rightMachine, reached === server)
        // A server that somebody has just powered on again runs nothing yet.
        if reached.isOn, tick >= reached.bootsAt || ago(reached.answeredAt) < 20 || reached.busyAt == 0,
            reached === server
        {
            if server.isCorrupting, server.pods == 0 {
                server.wasCut = true
            } else {
                // It may come back while the command is on its way.
                check(.answeringKernel, !answers(server) || ago(server.silentAt) <= 4)
                check(.shortOutage, answers(server) || tick - server.answeredAt >= 30 * Self.second)
                check(.nothingToRelease, ago(server.busyAt) <= 35 || server.node.fence.hasCutPower && server.busyAt > 0)
                server.wasCut = server.node.fence.hasCutPower
            }
            check(.budget, servers.count(where: \.wasCut) <= limit)
        }
        (reached.isOn, reached.confirmedAt) = (false, tick)
        return .done
    }
}
