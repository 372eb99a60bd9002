import AgentAPI
import FoundationEssentials
import HealthModel
import Testing

@Suite struct MetricsTests {
    var status = StatusDocument(
        node: "a", mode: "act", health: .unknown, score: nil, rung: .observe, wanted: .observe, peer: [],
        assessment: AssessmentDocument(complete: false, findings: [], senses: []),
        cluster: ClusterDocument(unreachable: "down"), fencing: [],
        decision: DecisionDocument(
            step: "wait", reason: "", wanted: .observe, held: .observe, causes: [],
            gate: [GateDocument(name: "quorate", verdict: .unknown, evidence: "", ageMilliseconds: nil)],
            ageMilliseconds: 0, recheckMilliseconds: nil, underWay: nil), alarms: ["one", "two"])

    func text(_ entries: SensorsDocument.Entry...) -> String {
        Metrics(status: status, sensors: SensorsDocument(node: "a", components: entries)).text
    }

    func values(_ name: String, in text: String) -> [Double] {
        text.split(separator: "\n").filter { $0.hasPrefix("forewarn_\(name){") }
            .compactMap { $0.split(separator: " ").last.flatMap { Double($0) } }
    }

    @Test func readingsAndThresholdsHaveBaseUnits() {
        var entry = sensor("sda", 41)
        entry.values += [
            .init(name: "spare-left", value: 57, unit: .percent, thresholds: SensorThresholds(lowerCritical: 10)),
            .init(name: "power-on-hours", value: 2, unit: .hours, kind: .counter),
            .init(name: "link-speed", value: 1000, unit: .megabitsPerSecond),
        ]
        let expected: [String: [Double]] = [
            "reading_celsius": [41], "threshold_celsius": [80, 90], "reading_ratio": [0.57], "threshold_ratio": [0.1],
            "device_seconds_total": [7200], "reading_bytes_per_second": [125e6],
        ]
        for (name, wanted) in expected { #expect(values(name, in: text(entry)) == wanted) }
    }

    @Test func pendingSectorsAreAGaugeAndTheDriveHasItsSerial() {
        var entry = sensor("sda", 41)
        entry.values = [.init(name: "pending-sectors", value: 8, unit: .count, kind: .counter)]
        entry.part = Part(serial: "Z\"1")
        #expect(["reading_value", "device_value_total"].map { values($0, in: text(entry)) } == [[8], [8]])
        #expect(text(entry).contains(#"serial="Z\"1""#))
    }

    @Test func unknownValuesAreAbsent() {
        let text = text(sensor("CPU Temp", 45, fresh: false))
        for name in ["score", "reading_celsius", "cluster_quorate"] { #expect(values(name, in: text) == []) }
        #expect(values("gate_answer", in: text) == [-1])
        #expect(text.contains(#"forewarn_protection{node="a",state="not-protected"} 1"#))
    }

    @Test mutating func aStandaloneServerHasNoClusterMetrics() {
        status.standalone = true
        #expect(!text().contains("forewarn_cluster") && !text().contains("forewarn_gate"))
        #expect(values("protection_faults", in: text()) == [0])
    }

    @Test func promtoolAcceptsEveryUnitAndAnyName() throws {
        let units: [QuantityUnit] = [
            .celsius, .volts, .amperes, .watts, .rpm, .percent, .count, .hours, .seconds, .bytes, .dBm,
            .megabitsPerSecond, .none,
        ]
        var entry = sensor("a\"\u{301}} 1\r\nup{b=\"\\", 1e300)
        for kind in [Quantity.Kind.gauge, .counter] {
            entry.values += units.map { .init(name: $0.rawValue, value: 1, unit: $0, kind: kind) }
        }
        let text = text(entry, entry)
        #expect(values("reading_volts", in: text) == [1] && !text.contains("\nup"))
        let file = URL(filePath: "/tmp/fw-\(UUID())")
        defer { try? FileManager.default.removeItem(at: file) }
        try Data(text.utf8).write(to: file)
        let result = try shell("promtool check metrics <\(file.path())")
        #expect(result.code == 0, "\(result.text)")
    }

    @Test func theAlertRulesPassTheirTests() throws {
        let result = try shell("promtool test rules '\(repository)/integrations/prometheus/alerts.test.yml'")
        #expect(result.code == 0, "\(result.text)")
    }
}
