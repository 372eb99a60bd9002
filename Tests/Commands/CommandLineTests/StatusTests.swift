import AgentAPI
import HealthModel
import TerminalText
import Testing

@Suite struct StatusTests {
    @Test func aHealthyPairIsFiveLines() {
        #expect(
            StatusText.lines(pair()) == [
                "PROTECTED: automatic failover and fencing are ready (mode: act)", "",
                "NODE  HEALTH  SCORE  FENCING  RUNNING", "a     green   100    ready    vip",
                "b     green   98     ready    -",
            ])
        #expect(CheckResult(pair()).state == .ok)
    }

    @Test(arguments: [true, false])
    func theManualFencingStepsNeedQuorum(quorate: Bool) {
        let status = pair { ($0.cluster.nodes[1].unclean, $0.cluster.quorate) = (true, quorate) }
        #expect(Protection(status).reasons.contains { $0.message.contains("stonith_admin --confirm b") } == quorate)
    }

    @Test func aShedNodeIsNotReportedAsAFault() {
        let status = pair {
            ($0.cluster.nodes[1].online, $0.alarmDetails) = (
                false, [Alarm(.peerShed, subject: "b", .warning, "b is off")]
            )
        }
        #expect(Protection(status).headline.contains("b is powered off for heat or a mains failure"))
    }

    @Test func aRateLimitAloneIsProtectedUnlessItHoldsARedNodeBack() {
        var status = pair { $0.readiness?["a"] = [check("budget", .no)] }
        status.pacingEndsAt = 1_800_000_000
        #expect(Protection(status).isProtected && CheckResult(status).state == .ok)
        #expect(StatusText.lines(status)[1] == "Crash recovery: ready. Evacuation: paused until 2027-01-15 08:00 UTC.")
        status.health = .red
        #expect(Protection(status).state == .notProtected)
        (status.health, status.recovering, status.isRecoveryLatched) = (.green, ["b"], true)
        #expect(Protection(status).next?.command == "forewarn clear" && Protection(status).next?.node == "b")
    }

    @Test func aMissingReplicaHasTheStepThatItsNodeNeedsFirst() {
        func step(_ change: (inout StatusDocument) -> Void) -> String {
            let status = pair {
                $0.cluster.faults = [
                    Check(.replication, subject: "db", affects: .both, "no replica", awaits: "b")
                ]
                change(&$0)
            }
            let next = Protection(status).reasons.first { $0.code == .replication }?.next
            return [next?.kind.rawValue, next?.command, next?.node].compactMap(\.self).joined(separator: ", ")
        }
        #expect(step { _ in } == "person, forewarn rejoin, b")
        #expect(step { $0.cluster.nodes[1].rejoin = RejoinRecord(.running) } == "repair")
        #expect(step { $0.cluster.nodes[1].rejoin = RejoinRecord(.asks, "Discard?") } == "person, forewarn rejoin, b")
        #expect(step { $0.cluster.nodes[1].online = false } == "person, forewarn recover b")
        #expect(step { $0.cluster.nodes[1].isMarked = true } == "person, forewarn clear, b")
        #expect(step { $0.peer[0].health = .red } == "person")
    }

    @Test func eachObstacleEndsProtectionAndIsNamed() {
        func expect(_ summary: String, _ state: CheckResult.State, _ change: (inout StatusDocument) -> Void) {
            #expect(Protection(pair(change)).headline == "NOT PROTECTED: \(summary) (mode: act)")
            #expect(CheckResult(pair(change)).state == state, "\(summary)")
        }
        expect("the cluster is unreachable", .critical) { $0.cluster = ClusterDocument(unreachable: "") }
        expect("the cluster has no quorum", .critical) { $0.cluster.quorate = false }
        expect("the cluster has no second node", .critical) { $0.cluster.nodes.removeLast() }
        expect("the cluster is in maintenance mode", .warning) { $0.cluster.maintenance = true }
        expect("b is offline", .critical) { $0.cluster.nodes[1].online = false }
        expect("b is about to be fenced, after a failed stop or a lost connection", .critical) {
            $0.cluster.nodes[1].unclean = true
        }
        expect("b is lost and not fenced yet", .critical) {
            ($0.cluster.nodes[1].unclean, $0.cluster.nodes[1].online) = (true, false)
        }
        expect("b is in standby", .warning) { $0.cluster.nodes[1].standby = true }
        expect("a is drained", .warning, drain)
        expect("the agent on b is not reporting", .critical) { $0.peer[0].freshness = .stale }
        expect("b is unhealthy", .critical) { $0.peer[0].health = .red }
        expect("b is still evacuated", .critical) { $0.peer[0].rung = .evacuate }
        expect("b is on hold", .warning) { $0.peer[0].held = true }
        expect("the health of a is unknown", .unknown) { $0.health = .unknown }
        expect("b cannot be fenced", .critical) { $0.fencing.removeLast() }
        expect("a cannot be fenced", .critical) { $0.readiness?["a"] = [check("fence-path-proved", .no)] }
        expect("a cannot be evacuated", .critical) { $0.readiness?["a"] = [check("replica-in-sync", .unknown)] }
        expect("vip has failed", .critical) { $0.cluster.resources[0].failed = true }
        expect("vip is unmanaged", .warning) { $0.cluster.resources[0].managed = false }
        expect("vip is not running", .critical) { $0.cluster.resources[0].nodes = [] }
        expect("a critical alarm is active", .critical) { $0.alarmDetails = [alarm(.critical)] }
    }

    @Test func crashRecoveryAndEvacuationAreJudgedSeparately() {
        func expect(_ crash: String, _ evacuation: String, _ change: (inout StatusDocument) -> Void) {
            let (status, line) = (pair(change), "Crash recovery: \(crash). Evacuation: \(evacuation).")
            #expect(StatusText.lines(status)[1] == line)
            let check = CheckResult(status).lines[0]
            #expect(
                check.contains("crash_recovery=\(crash == "ready" ? 1 : 0)")
                    && check.contains("evacuation=\(evacuation == "ready" ? 1 : 0)"))
            let metrics = Metrics(status: status, sensors: SensorsDocument(node: "a", components: [])).text
            #expect(metrics.contains("forewarn_crash_recovery_ready{node=\"a\"} \(crash == "ready" ? 1 : 0)"))
        }
        expect("ready", "paused") { $0.peer[0].held = true }
        expect("ready", "off") { $0.mode = "shadow" }
        expect("ready", "not ready") { $0.peer[0].freshness = .stale }
        expect("ready", "not ready") { ($0.fencing[0].proved, $0.fencing[0].isUnverified) = (false, true) }
        expect("ready", "not ready") { $0.readiness?["a"] = [check("replica-in-sync", .unknown)] }
        expect("not ready", "not ready") { $0.readiness?["a"] = [check("replica-in-sync", .no)] }
        expect("not ready", "not ready") { ($0.peer[0].freshness, $0.cluster.resources[0].failed) = (.stale, true) }
        expect("not ready", "not ready") { $0.fencing[0].proved = false }
        expect("not ready", "ready") {
            $0.cluster.faults = [Check(.requires, affects: .crashRecovery, "fs starts early")]
        }
        expect("not ready", "not ready") {
            let way = FencingTest.Way(device: "fence-b", level: nil, failure: nil)
            let earlier = FencingTest(target: "b", testedAt: MonotonicInstant(nanoseconds: 0), ways: [way])
            ($0.fencing[1].proved, $0.fencingTests) = (false, [FencingTestDocument(earlier, at: earlier.testedAt)])
        }
        expect("paused", "paused", drain)
        expect("unknown", "unknown") { $0.cluster = ClusterDocument(unreachable: "") }
    }

    @Test func warningsAndDisabledResourcesKeepProtection() {
        let status = pair {
            ($0.peer[0].health, $0.peer[0].reason, $0.alarmDetails) = (.yellow, "PSU 2 failed", [alarm(.warning)])
            ($0.cluster.resources[0].nodes, $0.cluster.resources[0].disabled) = ([], true)
        }
        #expect(Protection(status).isProtected && CheckResult(status).state == .warning)
        #expect(StatusText.lines(status).contains("WARNING   b: PSU 2 failed. Run forewarn status there."))
    }

    @Test func shadowAndStandaloneAreNeitherProtectedNorAProblem() {
        let standalone = pair { ($0.standalone, $0.cluster, $0.peer) = (true, ClusterDocument(unreachable: ""), []) }
        let all = [pair { $0.mode = "shadow" }, pair { $0.peer[0].mode = "advise" }, standalone]
        #expect(all.map { Protection($0).state } == [.monitoringOnly, .monitoringOnly, .standalone])
        #expect(all.allSatisfy { CheckResult($0).state == .ok && CommandOutcome($0) == .ok })
    }

    @Test func fencingNeedsOneWholeLevel() {
        func works(_ devices: [(Int?, Bool)]) -> Bool {
            let paths = devices.map { FencingDocument(target: "b", device: "d", level: $0, proved: $1, evidence: "") }
            return pair { $0.fencing = paths }.fencingProblem(of: "b") == nil
        }
        #expect(
            works([(1, true), (1, true)]) && works([(1, false), (2, true)]) && works([(nil, false), (nil, true)]))
        #expect(!works([(1, true), (1, false)]) && !works([(1, false), (2, true), (2, false)]))
    }

    @Test func aCrowdedStatusFitsTheScreenAndAPipeGetsEverything() {
        let status = pair {
            $0.cluster.resources = (1...50).map { resource("vm-\($0)") }
            $0.alarmDetails = (1...30).map {
                alarm($0 == 30 ? .critical : .warning, String(repeating: "no\($0) ", count: 30))
            }
        }
        let screen = StatusText.lines(status, on: Terminal(columns: 80, rows: 24, hasColour: false))
        #expect(screen.count < 24 && screen.allSatisfy { $0.count <= 80 })
        #expect(screen[8].hasPrefix("CRITICAL  no30") && screen.last?.hasSuffix("--verbose") == true)
        #expect(StatusText.lines(status).count == 38 && StatusText.lines(status)[5].hasSuffix("vm-50"))
    }

    @Test func aLongSensorStateDoesNotWidenTheTable() {
        let entry = SensorsDocument.Entry(
            id: "1", name: "PSU Redundancy", kind: .powerSupply, probe: "bmc", verdict: "healthy",
            states: [#"Fully Redundant (formerly "Redundancy Regained")"#])
        let lines = SensorsText.lines(SensorsDocument(node: "a", components: [entry]), showsAll: false)
        #expect(lines.allSatisfy { $0.count <= 80 } && lines[1].contains("Fully Redundant  "))
    }

    @Test func hostileNamesStayText() {
        var limits = SensorThresholds()
        (limits.upperNonCritical, limits.upperCritical) = (80, 90.5)
        let entries = [true, false].map {
            SensorsDocument.Entry(
                id: "\($0)", name: "x'=|\ny", kind: .temperature, probe: "bmc", verdict: "healthy", fresh: $0,
                values: [.init(value: 41, unit: .celsius, thresholds: limits)])
        }
        let sensors = SensorsDocument(node: "a", components: entries)
        let status = pair { $0.alarmDetails = [alarm(.warning, "a|b\u{1B}[2J")] }
        let line = CheckResult(status, sensors: sensors).lines[0]
        #expect(line.hasPrefix("FOREWARN WARNING - a/b [2J | score=100;;;0;100 "))
        #expect(line.hasSuffix(" 'x__/ y'=41;~:80;~:90.5 'x__/ y #2'=U;~:80;~:90.5"))
        #expect(!StatusText.lines(status, isVerbose: true).joined().contains("\u{1B}"))
        #expect(
            SensorsText.lines(sensors, showsAll: false)[2]
                == "x'=| y     healthy (stale)  41 C     >80      >90.5     false")
    }
}
