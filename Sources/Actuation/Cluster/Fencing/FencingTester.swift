internal import FoundationEssentials
package import HealthModel
internal import LinuxAccess

/// Asks every device that could switch a node off whether it works: login, privilege, identity and chassis state of a BMC, or
/// whatever the agent's `monitor` looks at. The fencer of this node runs the agents, as it would in earnest.
package actor FencingTester {
    /// Whoever asks more often gets the last answer: a BMC has few sessions and a slow processor.
    package static let pause = Duration.seconds(30)

    private let runner: any CommandRunner
    private let clock: ActuatorClock
    private let timeoutSeconds: Int
    private let hasQuorumDevice: Bool?
    private var recent: [String: FencingTest] = [:]

    /// - Parameters:
    ///   - timeoutSeconds: for one device; whole seconds, which is all stonith_admin(8) reads.
    ///   - hasQuorumDevice: whether Corosync has a third vote; nil to ask its configuration at each test.
    package init(runner: any CommandRunner, clock: ActuatorClock, timeoutSeconds: Int, hasQuorumDevice: Bool? = nil) {
        self.hasQuorumDevice = hasQuorumDevice
        self.runner = runner
        self.clock = clock
        self.timeoutSeconds = timeoutSeconds
    }

    package func test(_ node: String) async throws(ClusterError) -> FencingTest {
        if let last = recent[node], last.testedAt.age(at: clock.now()) < Self.pause { return last }
        let cib = try CIBReading(try await runner.document(CIBReading.command))
        guard cib.nodeNames.contains(node) else {
            throw ClusterError(.badRequest, "There is no node \(node) in this cluster.")
        }
        let fencing: FencingConfiguration = FencingConfiguration(
            cib, hasQuorumDevice: hasQuorumDevice ?? TotemTimes.read().hasQuorumDevice)
        var test: FencingTest = FencingTest(target: node, testedAt: clock.now(), ways: [])
        var unlisted: [FencingTest.Way] = []
        for way in fencing.ways(to: node) {
            var result: FencingTest.Way = await self.test(way, for: node, in: fencing)
            if result.failure == nil, way.device?.goesByList == false,
                let failure = await listingFailure(of: way.id, for: node)
            {
                result.failure = failure
                if way.level == nil {
                    unlisted.append(result)
                    continue
                }
            }
            test.ways.append(result)
        }
        // A device that lists other nodes only is no fault beside one that works.
        if !test.works { test.ways += unlisted }
        recent[node] = test.ways.isEmpty ? nil : test
        return test
    }

    private func test(
        _ way: FencingConfiguration.Way, for node: String, in fencing: FencingConfiguration
    ) async -> FencingTest.Way {
        var result: FencingTest.Way = FencingTest.Way(
            device: way.id, level: way.level, failure: way.refusal.map { "It is not used: \($0)." })
        guard let device = way.device, way.refusal == nil else { return result }
        if device.type == "fence_forewarn", device.text("bmc_identity")?.hasPrefix("none") ?? true {
            result.lacksIdentity = true
        }
        var gap: String? = device.strayMonitor(for: node)
        if gap == nil {
            result.failure = await queryFailure(of: device, for: node)
            if result.failure == nil { gap = missingMonitor(of: device, for: node, in: fencing) }
        }
        if let gap { (result.failure, result.isUnverified) = ("Nothing tests it: \(gap).", true) }
        return result
    }

    private func command(_ arguments: [String]) -> PacemakerCommand {
        PacemakerCommand(
            .stonithAdmin, arguments + ["--timeout", String(timeoutSeconds)], deadline: .seconds(timeoutSeconds + 5))
    }

    private func queryFailure(of device: ConfiguredDevice, for node: String) async -> String? {
        guard PlainWord.holds(device.id, limit: 255) else { return "Its name has unsupported characters; rename it." }
        let query: PacemakerCommand = command(["--query", device.id])
        let hint: String = device.type == "fence_forewarn" ? " forewarn test-fence \(node) shows the cause." : ""
        return ClusterError(await runner.run(query), of: query).map { $0.message + hint }
    }

    /// Asks the fencer which devices it would use, since only the device knows its nodes.
    private func listingFailure(of device: String, for node: String) async -> String? {
        guard PlainWord.holds(node, limit: 255) else { return "The node's name has unsupported characters." }
        do {
            let answer: XMLTree = try await runner.document(command(["--list", node, "--output-as=xml"]))
            guard !answer.descendants("item").contains(where: { $0.text == device }) else { return nil }
            return "It does not list \(node) (stonith_admin --list-targets \(device)); give it a pcmk_host_map."
        } catch {
            return error.message
        }
    }

    /// Where the query may not have reached the device, its recurring monitor has to stand for it.
    private func missingMonitor(
        of device: ConfiguredDevice, for node: String, in fencing: FencingConfiguration
    ) -> String? {
        guard !device.canBeTested else { return nil }
        let anywhere: Bool = fencing.mayRunOnTarget(device)
        let isMonitored: Bool = fencing.nodes.contains {
            (anywhere || $0 != node) && DeviceHistory(of: device.id, on: $0, in: fencing.cib)?.isTested == true
        }
        guard !isMonitored else { return nil }
        return "no recurring monitor of it succeeds\(anywhere ? "" : " on another node than \(node)") (crm_mon -rf); "
            + (device.testSettings.isEmpty ? "give it one" : "give it pcmk_list_action=monitor")
    }
}
