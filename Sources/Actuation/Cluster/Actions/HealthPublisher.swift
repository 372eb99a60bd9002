package import HealthModel

/// Writes this node's level with the preferences that were planned for it, or its mark, and reads them back.
package struct HealthPublisher: Sendable {
    /// A new attribute makes Pacemaker abort and recompute its transition, so a short move is left to finish first.
    private static let moveTime: Duration = .milliseconds(800)

    /// Has attrd write all that it holds to the CIB (attrd_updater(8)). When a node's controller is started anew, the peer's may
    /// delete the node's transient attributes from the CIB (seen with 2.1.5). attrd keeps them, and takes the same value for no change.
    private static let refresh = PacemakerCommand(.attrdUpdater, ["--refresh"])
    /// Read-backs, 1.3 s of them, in which the CIB may merely be slow: a refresh also cuts short the dampening of others' attributes.
    private static let lagsBeforeRefresh = 7

    private let runner: any CommandRunner
    private let reader: ClusterReader
    private let clock: ActuatorClock
    private let memory: AttrdMemory
    private let preferences: PreferenceWriter

    init(
        runner: any CommandRunner, reader: ClusterReader, clock: ActuatorClock, preferences: PreferenceWriter,
        attrdLife: @escaping @Sendable () -> String? = { nil }
    ) {
        memory = AttrdMemory(life: attrdLife)
        self.runner = runner
        self.reader = reader
        self.clock = clock
        self.preferences = preferences
    }

    /// Evacuates this node as it was last previewed for that level.
    package func move(at level: HealthLevel) async throws(ClusterError) -> ActionOutcome {
        guard level.isEvacuation else { return clock.outcome(.refused, "The level \(level) does not evacuate a node.") }
        return try await writeWithPreferences(level)
    }

    package func publish(_ level: HealthLevel) async throws(ClusterError) -> ActionOutcome {
        guard [.observe, .avoid].contains(level) else {
            return clock.outcome(.refused, "The level \(level) is neither observe nor avoid.")
        }
        return try await writeWithPreferences(level)
    }

    private func writeWithPreferences(_ level: HealthLevel) async throws(ClusterError) -> ActionOutcome {
        let node = try await reader.localName()
        defer { memory.forget() }
        let placed: ActionOutcome = await preferences.write(for: level, of: node, clock: clock)
        guard placed.succeeded else { return placed }
        guard placed.status == .confirmed else { return try await write(level, of: node) }
        if level.isEvacuation { await clock.pause(Self.moveTime) }
        // The workload moves whatever becomes of the attribute, so this is no failure.
        let written: ActionOutcome? = try? await write(level, of: node)
        return clock.outcome(
            written?.succeeded == true ? .confirmed : .unconfirmed,
            "\(placed.message) \(written?.message ?? "Its level could not be read.")")
    }

    /// The status section, through attrd.
    private func write(_ level: HealthLevel, of node: String) async throws(ClusterError) -> ActionOutcome {
        let (name, value, expected) = (HealthLevel.attribute, level.wireValue, AttributeReading(level))
        if try await readCIB().level(of: node) == expected, try await attrdLevel(of: node) == expected {
            return clock.outcome(.already, "\(name) of \(node) is already \(value).")
        }
        let command = PacemakerCommand(.attrdUpdater, ["-n", name, "-U", String(value)])
        if case .failed(let why) = WriteResult(await runner.run(command), of: command) {
            return clock.outcome(.failed, "\(name) \(value) was not written: \(why)")
        }
        var lags = 0
        let seen = await ReadBack.confirms(clock) { () async throws(ClusterError) in
            guard try await attrdLevel(of: node) == expected else { return false }
            if try await readCIB().level(of: node) == expected { return true }
            lags += 1
            // Whether it helped shows in the next read-back.
            if lags == HealthPublisher.lagsBeforeRefresh { _ = await runner.run(HealthPublisher.refresh) }
            return false
        }
        return seen
            ? clock.outcome(.confirmed, "\(name) of \(node) is \(value), in attrd and in the CIB.")
            : clock.outcome(
                .unconfirmed, "\(name) \(value) of \(node) was written but could not be read back.")
    }

    /// The transient value as attrd holds it, unless another hand has changed it there: that shows in the CIB's revision. One
    /// command, and none while attrd is the one that was asked before.
    package func read() async throws(ClusterError) -> AttributeReading {
        let life = memory.life()
        if let value = memory.value(in: life) { return .integer(value) }
        let reading: AttributeReading = try await attrdLevel(of: try await reader.localName())
        memory.note(reading, in: life)
        return reading
    }

    /// The nodes section, which survives attrd, a reboot and a fencing.
    package func recordPermanent(_ value: Int) async throws(ClusterError) -> ActionOutcome {
        let node = try await reader.localName()
        let expected = AttributeReading.integer(value)
        guard [.marked, .unmarked].contains(expected.level) else {
            return clock.outcome(.refused, "The permanent level \(value) neither sets nor removes the mark.")
        }
        let cib = try await readCIB()
        if cib.permanentLevel(of: node) == expected {
            return clock.outcome(.already, "The permanent level of \(node) is already \(value).")
        }
        let name: String = HealthLevel.markAttribute
        var changes: [[String]] = [["-n", name, "-v", String(value)]]
        if expected.level == .unmarked {
            changes = [NodeHealthScores.attribute, name].filter { cib.permanentAttributes(of: node)[$0] != nil }.map {
                ["-n", $0, "-D"]
            }
        }
        for change in changes {
            let command = PacemakerCommand(.crmAttribute, ["-N", node] + change + ["-l", "forever"])
            if case .failed(let why) = WriteResult(await runner.run(command), of: command) {
                return clock.outcome(.failed, "The permanent \(name) \(value) was not written: \(why)")
            }
        }
        let seen = await ReadBack.confirms(clock) { () async throws(ClusterError) in
            try await readCIB().permanentLevel(of: node) == expected
        }
        return seen
            ? clock.outcome(.confirmed, "The permanent level of \(node) is \(value).")
            : clock.outcome(
                .unconfirmed,
                "The permanent level \(value) of \(node) was written but could not be read back.")
    }

    private func readCIB() async throws(ClusterError) -> CIBReading {
        try CIBReading(try await runner.document(CIBReading.command))
    }

    /// What attrd itself holds. A deleted attribute has an empty value there, which is not a number.
    private func attrdLevel(of node: String) async throws(ClusterError) -> AttributeReading {
        let command = PacemakerCommand(.attrdUpdater, ["-Q", "-A", "-n", HealthLevel.attribute, "--output-as=xml"])
        let result = await runner.run(command)
        if case .exited(code: StatementReading.doesNotExist) = result.ending { return .absent }
        if let error = ClusterError(result, of: command) { throw error }
        let tree = try XMLTree.answer(result.output, of: command)
        let own = tree.children("attribute").first { $0["host"] == node }
        return AttributeReading(value: own?["value"])
    }
}
