import AgentAPI
import FoundationEssentials
import HealthModel
import HealthTestKit
import Synchronization

@testable import SensorHistory

/// 2026-01-01T00:00:00Z.
let epoch = 1_767_225_600
let day = 86_400

func sensor(_ name: String = "CPU Temp", _ value: Double, fresh: Bool = true) -> SensorsDocument.Entry {
    let limits = SensorThresholds(upperNonCritical: 80, upperCritical: 90)
    return SensorsDocument.Entry(
        id: name, name: name, kind: .temperature, probe: "bmc", verdict: "healthy", fresh: fresh,
        values: [.init(value: value, unit: .celsius, thresholds: limits)])
}

final class Lines: Sendable {
    private let lines = Mutex<[String]>([])

    var all: [String] { lines.withLock { $0 } }

    func add(_ line: String) { lines.withLock { $0.append(line) } }
}

/// A recorder with a temporary directory.
final class Recording: Sendable {
    let directory = "/tmp/fw-\(UUID())"
    let path: String
    let log = Lines()
    let recorder: HistoryRecorder

    init() throws {
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: false)
        path = "\(directory)/history.sqlite"
        recorder = HistoryRecorder(path: path, log: log.add)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    func record(_ entries: [SensorsDocument.Entry], at offset: Int = 0) async {
        await recorder.record(SensorsDocument(node: "a", components: entries), score: nil, at: epoch + offset)
        await recorder.flush()
    }

    /// Minimum, mean and maximum of each point.
    func points(_ name: String = "CPU Temp", since: String = "1d", at offset: Int) async throws -> [[Double]]? {
        guard let period = Period(since) else { return nil }
        return try await recorder.history(key: "bmc/temperature/\(name)/input", period, until: epoch + offset)?
            .points.map { [$0.min, $0.mean, $0.max] }
    }

    /// The output of `forewarn history --since 1h`, an hour after `epoch`.
    func output(_ component: String?, _ format: HistoryCommand.Format = .text) throws -> [String] {
        guard let period = Period("1h") else { return [] }
        var lines: [String] = []
        try HistoryCommand(path: path, component: component, quantity: nil, period: period, format: format)
            .write(now: epoch + 3600) { lines.append($0) }
        return lines
    }
}

func shell(_ command: String) throws -> (text: String, code: Int32) {
    try ChildProgram(["/bin/sh", "-c", "exec 2>&1; \(command)"]).finish()
}

let mayMount = (try? shell("unshare --mount true"))?.code == 0
let repository = "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
