internal import AgentAPI
internal import Cluster
internal import Glibc
internal import HealthModel
internal import TerminalText

/// `forewarn self-test`. One drive at a time, so that a mirror always has a member at full speed.
package struct DriveSelfTests {
    package enum Kind: String, CaseIterable, Sendable {
        case short, long

        /// Polls until a test is given up: an hour, or three days.
        fileprivate var patience: Int { self == .short ? 240 : 17_280 }
    }

    /// Everything outside this process.
    struct World {
        let smartctl: ([String]) async -> [UInt8]
        /// Why no test may run now; nil if one may.
        let obstacle: () async -> String?
        let pause: () async -> Void
        let say: (String) -> Void
    }

    private static let pollInterval: Duration = .seconds(15)
    /// Polls until a drive is skipped: a day.
    private static let longestWait: Int = 5760
    /// A busy cluster must not keep one drive in tests for ever.
    private static let attempts: Int = 3

    let kind: Kind
    let world: World

    /// - Returns: the exit code.
    package static func run(_ kind: Kind, drive name: String?, socket: String) async -> Int32 {
        let daemon: APIClient = APIClient(socket: socket)
        let world: World = World(
            smartctl: { await SystemProgram.run(["smartctl"] + $0).output },
            obstacle: {
                guard let status: StatusDocument = try? await daemon.status(),
                    let sensors: SensorsDocument = try? await daemon.sensors()
                else { return "forewarnd does not answer" }
                return obstacle(status, sensors)
            }, pause: { try? await Task.sleep(for: pollInterval) },
            say: { StandardStream.output.line($0.withoutControls) })
        return await Command.run(socket: socket, format: .text) { _ in
            guard geteuid() == 0, SystemProgram.path(of: "smartctl") != nil else {
                throw APIError(.refused, "Self-tests need root and smartctl. Install smartmontools, and use sudo.")
            }
            let drives: [SensorsDocument.Entry] = try await daemon.sensors().components.filter { entry in
                guard let device: String = device(of: entry)?.last else { return false }
                return name.map { [$0, "/dev/" + $0].contains(device) || [entry.id, entry.part?.serial].contains($0) }
                    ?? true
            }
            guard !drives.isEmpty else {
                throw APIError(.refused, "The disk probe reads no such drive. Run forewarn inventory.")
            }
            var outcome: CommandOutcome = .ok
            for drive in drives where await !DriveSelfTests(kind: kind, world: world).test(drive) { outcome = .refused }
            return outcome
        }
    }

    static func obstacle(_ status: StatusDocument, _ sensors: SensorsDocument) -> String? {
        let strained: [String] = [StateName.arrayRebuilding, .arrayDegraded].map(\.rawValue)
        if let array: SensorsDocument.Entry = sensors.components.first(where: {
            $0.states.contains(where: strained.contains)
        }) {
            return "\(array.name) is degraded or rebuilding"
        }
        if let replica: ReplicaState = status.replicas?.first(where: { $0.sync == .outOfSync }) {
            return "\(replica.name) is not in sync"
        }
        return status.decision.underWay != nil || status.cluster.transition == .active ? "services are moving" : nil
    }

    /// smartctl's arguments for a drive of the disk probe; nil for anything else.
    static func device(of entry: SensorsDocument.Entry) -> [String]? {
        guard entry.probe == "disk", entry.kind == .drive else { return nil }
        let slot: [String] = (entry.part?.location ?? "").split(separator: " ").map(String.init)
        if slot.count == 2, slot[0].hasPrefix("/dev/") { return ["--device=\(slot[1])", slot[0]] }
        return Component(kind: .drive, id: entry.id, name: entry.name).kernelNames
            .first { ($0.hasPrefix("sd") || $0.hasPrefix("nvme")) && $0.allSatisfy { $0.isLetter || $0.isNumber } }.map
        { ["/dev/\($0)"] }
    }

    /// - Returns: whether a test ran to its end and passed.
    func test(_ drive: SensorsDocument.Entry) async -> Bool {
        let device: [String] = Self.device(of: drive) ?? []
        func say(_ text: String) { world.say("\(drive.name): \(text)") }
        func fail(_ text: String) -> Bool {
            say(text)
            return false
        }
        guard drive.verdict != "failing" else { return fail("skipped, because it is failing already") }
        attempt: for _ in 0..<Self.attempts {
            if let obstacle: String = await waitForQuiet(say) {
                return fail("skipped after a day, because \(obstacle)")
            }
            let answer: String = String(
                decoding: await world.smartctl(["--test=\(kind.rawValue)"] + device), as: UTF8.self)
            // The exit code is 0 also where smartctl 7.3 ignores the request for an NVMe drive.
            guard answer.contains("has begun") else {
                let hint: String = device.contains { $0.hasPrefix("/dev/nvme") } ? " (NVMe needs smartctl 7.4)" : ""
                return fail("not started\(hint): \(answer.split(separator: "\n").last ?? "smartctl printed nothing")")
            }
            say("\(kind.rawValue) self-test started")
            for _ in 0..<kind.patience {
                await world.pause()
                var log: SelfTestLog = SelfTestLog(
                    await world.smartctl(["--json", "--capabilities", "--log=selftest"] + device))
                // Before 7.3, smartctl has a SCSI drive's log only as text.
                if log.result == nil { log = SelfTestLog(scsiText: await world.smartctl(["--log=selftest"] + device)) }
                guard log.isRunning else {
                    // It must not go on beside the test of the next drive.
                    if log.result == nil { _ = await world.smartctl(["--abort"] + device) }
                    say(log.result ?? "aborted, because its result cannot be read")
                    return log.hasPassed
                }
                guard let obstacle: String = await world.obstacle() else { continue }
                _ = await world.smartctl(["--abort"] + device)
                say("aborted, because \(obstacle)")
                continue attempt
            }
            _ = await world.smartctl(["--abort"] + device)
            return fail("aborted, because it did not finish in time")
        }
        return fail("skipped after \(Self.attempts) interruptions")
    }

    /// - Returns: the obstacle that outlasted the wait.
    private func waitForQuiet(_ say: (String) -> Void) async -> String? {
        for poll in 0..<Self.longestWait {
            guard let obstacle: String = await world.obstacle() else { return nil }
            if poll == 0 { say("waiting, because \(obstacle)") }
            await world.pause()
        }
        return await world.obstacle()
    }
}

/// The newest self-test in smartctl's JSON for an ATA, SCSI or NVMe drive.
private struct SelfTestLog {
    let isRunning: Bool
    let hasPassed: Bool
    /// nil if the log cannot be read.
    let result: String?

    /// From a row such as "# 1  Background short  Completed     -   4821     - [-   -    -]".
    init(scsiText output: [UInt8]) {
        let row = String(decoding: output, as: UTF8.self).firstMatch(of: #/\n# 1  (?:Back|Fore)ground \w+ +(.{1,25})/#)
        result = row.map { $0.1.split(separator: " ").joined(separator: " ") }
        (isRunning, hasPassed) = (result?.contains("in progress") == true, result == "Completed")
    }

    init(_ output: [UInt8]) {
        let json: JSONValue? = try? JSONValue(output)
        let ata: JSONValue? = json?["ata_smart_data"]?["self_test"]?["status"]
        let (scsi, nvme): (JSONValue?, JSONValue?) = (json?["scsi_self_test_0"], json?["nvme_self_test_log"])
        let status: JSONValue? = ata ?? scsi?["result"] ?? nvme?["table"]?.array.first?["self_test_result"]
        // ATA has the status in the upper four bits, and the remaining tenths below.
        let code: Int? = status?["value"]?.integer.map { ata == nil ? $0 : $0 >> 4 }
        isRunning = code == 15 || nvme?["current_self_test_operation"]?["value"]?.integer ?? 0 != 0
        hasPassed = code == 0
        result = status?["string"]?.string ?? code.map { "status \($0)" } ?? (isRunning ? "running" : nil)
    }
}
