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
        var test = FencingTest(target: node, testedAt: clock.now(), ways: FencingWays(cib: cib).ways(to: node))
        for index in test.ways.indices {
            test.ways[index].failure = await failure(of: test.ways[index].device, for: node, in: cib)
            if lacksIdentity(test.ways[index].device, in: cib) { test.ways[index].lacksIdentity = true }
        }
        // Without a topology Pacemaker turns to the watchdog by itself, after every device has failed.
        let isLastResort = test.ways.allSatisfy { $0.level == nil && $0.device != FencingTest.Way.watchdog }
        if isLastResort, await failure(of: FencingTest.Way.watchdog, for: node, in: cib) == nil {
            test.ways.append(FencingTest.Way(device: FencingTest.Way.watchdog, level: nil, failure: nil))
        }
        recent[node] = test
        return test
    }

    private func lacksIdentity(_ device: String, in cib: CIBReading) -> Bool {
        cib.primitives.contains {
            $0["id"] == device && $0["type"] == "fence_forewarn"
                && CIBReading.parameters(of: $0)["bmc_identity"]?.hasPrefix("none") ?? true
        }
    }

    /// Of two nodes that no longer hear each other a watchdog ends neither (sbd(8)).
    private func watchdogFailure(_ cib: CIBReading) -> String? {
        if let failure = FencingWays.watchdogFailure(cib.options) { return failure }
        guard cib.nodeNames.count <= 2, !(hasQuorumDevice ?? TotemTimes.read().hasQuorumDevice) else { return nil }
        return "A watchdog cannot decide a split of two nodes: add a quorum device (corosync-qdevice(8))."
    }

    /// One sentence; nil if the device works.
    private func failure(of device: String, for node: String, in cib: CIBReading) async -> String? {
        let configured = cib.primitives.first { $0["id"] == device && $0["class"] == "stonith" }
        let parameters = configured.map(CIBReading.parameters)
        let goesByList = parameters?["pcmk_host_check"] ?? "static-list" == "static-list"
        if goesByList, parameters.flatMap(FencePathReading.targets)?.contains(node) == false {
            return "It is not used: neither its pcmk_host_list nor its pcmk_host_map names \(node)."
        }
        if device == FencingTest.Way.watchdog { return watchdogFailure(cib) }
        guard PlainWord.holds(device, limit: 255) else { return "Its name has unsupported characters; rename it." }
        // Its monitor succeeds all the same.
        if let refusal = configured.flatMap({ FencePathReading.refusal(of: $0, in: cib, of: cib.nodeNames) }) {
            return "It is not used: \(refusal)."
        }
        if let stray = configured.flatMap({ FencePathReading.strayMonitor(of: $0, for: node) }) {
            return "Nothing tests it: \(stray)."
        }
        let command = PacemakerCommand(
            .stonithAdmin, ["--query", device, "--timeout", String(timeoutSeconds)],
            deadline: .seconds(timeoutSeconds + 5))
        if let error = ClusterError(await runner.run(command), of: command) { return error.message }
        // Where `monitor` fails, stonith_admin(8) is content with `list`, for which most agents ask nobody.
        guard let parameters, parameters["pcmk_list_action"] != "monitor",
            !cib.nodeNames.contains(where: {
                $0 != node && DeviceHistory(of: device, on: $0, in: cib)?.isTested == true
            })
        else { return nil }
        return
            "Nothing tests it: no recurring monitor of it succeeds on another node than \(node) (crm_mon -rf); give it "
            + "pcmk_list_action=monitor."
    }
}

/// The devices that can switch a node off, as the CIB has them.
struct FencingWays {
    let cib: CIBReading

    /// Those of its topology; without one, every device that names it. Nothing is known of them yet.
    func ways(to node: String) -> [FencingTest.Way] {
        let levels = cib.tree.element(at: ["configuration", "fencing-topology"])?.children("fencing-level") ?? []
        let own = levels.filter { isMeant(node, by: $0) }.compactMap { level in
            level["index"].flatMap(Int.init).map { (index: $0, devices: level["devices"] ?? "") }
        }
        guard own.isEmpty else {
            return own.sorted { $0.index < $1.index }.flatMap { level in
                level.devices.split { $0 == "," || $0.isWhitespace }
                    .map { FencingTest.Way(device: String($0), level: level.index, failure: nil) }
            }
        }
        return cib.primitives.filter { $0["class"] == "stonith" }.compactMap { device in
            guard let id = device["id"],
                FencePathReading.targets(CIBReading.parameters(of: device))?.contains(node) == true
            else { return nil }
            return FencingTest.Way(device: id, level: nil, failure: nil)
        }
    }

    /// A level names its node, a pattern for names, or an attribute and its value (Pacemaker Explained, "Fencing
    /// Topologies").
    private func isMeant(_ node: String, by level: XMLTree) -> Bool {
        if let target = level["target"] { return target == node }
        if let pattern = level["target-pattern"] {
            guard let expression = try? Regex(pattern) else { return false }
            return node.firstMatch(of: expression) != nil
        }
        guard let name = level["target-attribute"], let value = level["target-value"] else { return false }
        return cib.permanentAttributes(of: node)[name] == value
    }

    /// sbd sets `have-watchdog` where it runs; without a timeout Pacemaker does not count on it.
    static func watchdogFailure(_ options: [String: String]) -> String? {
        guard PacemakerBoolean.holds(options["have-watchdog"]) else {
            return "sbd does not run (have-watchdog is false): systemctl status sbd."
        }
        let option = FencingOption.watchdogTimeout.name(in: options)
        let timeout = options[option]?.prefix { $0.isNumber || $0 == "-" } ?? "0"
        guard let number = Int(timeout), number != 0 else {
            return "\(option) is not set, so the cluster does not wait for the watchdog."
        }
        return nil
    }
}
