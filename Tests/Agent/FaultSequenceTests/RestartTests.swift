import HealthModel
import HealthTestKit
import Testing

/// A restart of the daemon with unchanged readings leaves the node's health as it was.
@Suite struct RestartTests {
    private enum Step: String, CaseIterable {
        case manyGoBad, manyReadNonsense, oneReadsNonsense, overheats, coolsToJustBelowTheLimit, fanStops,
            marginIsUsedUp
        case supplyIsPulled, sensorsVanish, recovers
    }

    private static let margin: String = "P1 Therm Margin"
    private static let healthy: [SensorReading] = [
        .temperature("CPU Temp", 45), .temperature("DIMM Temp", 38, number: 3, entity: "memory module 1"), .inlet(24),
        .fan("FAN 1", 8000), .fan("FAN 2", 8000, number: 5), .fan("FAN 3", 8000, number: 25), .voltage("P12V", 12),
        .voltage("P12V_B", 12, number: 7), .voltage("P12V_C", 12, number: 27),
        .analog(
            .temperature, "Temperature", margin, -40, .celsius, number: 28, entity: "processor 1", thresholds: nil,
            state: nil, eventBits: nil),
        .powerSupply("PSU1 Status", bits: 1), .powerSupply("PSU2 Status", bits: 1, number: 9), .memory(),
    ]

    private func take(_ step: Step, on sensors: inout [SensorReading], _ random: inout Random) {
        switch step {
        case .manyGoBad:
            for (name, value) in ["CPU Temp": 93, "DIMM Temp": 93, "FAN 1": 400, "FAN 2": 400, "P12V": 10.5] {
                sensors.set(name, to: value)
            }
            if Bool.random(using: &random) { sensors.set("P12V_B", to: 10.5) }
        case .manyReadNonsense:
            for name in ["CPU Temp", "DIMM Temp", "P12V", "P12V_B", "P12V_C"] { sensors.set(name, to: 255) }
        case .oneReadsNonsense: sensors.set("DIMM Temp", to: 255)
        case .overheats: sensors.set("CPU Temp", to: 93)
        case .coolsToJustBelowTheLimit: sensors.set("CPU Temp", to: 89)
        case .fanStops: sensors.set("FAN \(Int.random(in: 1...3, using: &random))", to: 0)
        case .marginIsUsedUp: sensors.set(Self.margin, to: 0)
        case .supplyIsPulled:
            if let supply: Int = sensors.supplies.first { sensors.set(supply, bits: 0, isFault: false) }
        case .sensorsVanish: sensors.removeAll { $0.component.kind == .voltage }
        case .recovers: sensors = Self.healthy
        }
    }

    private func check(_ steps: [Step], _ random: inout Random) throws {
        var server: SimulatedServer = try SimulatedServer(Self.healthy)
        server.run(seconds: 20)
        for (index, step) in steps.enumerated() {
            take(step, on: &server.sensors, &random)
            server.run(seconds: 70)
            let (before, faults): (NodeHealth, [String]) = (server.assessment.health, server.faults)
            try server.restart()
            let seen: [NodeHealth] = server.run(seconds: 40)
            let story: Comment =
                "\(steps[...index].map(\.rawValue)): \(before) \(faults), then \(Set(seen)) \(server.faults)"
            // A new daemon evacuates only for a fault that it can read itself.
            let isUnreadable: Bool =
                server.sensors.count < Self.healthy.count || server.sensors.count { $0.value == 255 } > 1
            try #require(seen.last == before || before == .red && isUnreadable, story)
            try #require(before == .red || !seen.contains(.red), story)
            try #require(before == .green || !seen.contains(.green), story)
        }
    }

    @Test(arguments: [
        ["manyGoBad", "manyGoBad", "recovers", "overheats"], ["overheats", "coolsToJustBelowTheLimit"],
        ["marginIsUsedUp"],
    ])
    func whatOnlyEarlierReadingsShowedIsKept(steps: [String]) throws {
        var random: Random = Random(seed: 1)
        try check(steps.compactMap(Step.init), &random)
    }

    @Test(arguments: 1...24) func healthIsTheSameAfterARestart(seed: UInt64) throws {
        var random: Random = Random(seed: seed)
        try check((1...4).compactMap { _ in Step.allCases.randomElement(using: &random) }, &random)
    }

    @Test(arguments: 25...200) func healthIsTheSameAfterARestartInFull(seed: UInt64) throws {
        try healthIsTheSameAfterARestart(seed: seed)
    }

    @Test func aDriveWhoseErrorsGrewStaysRedAsLongAsWithoutARestart() throws {
        let drive: Component = Component(kind: .drive, id: "wwn-1", name: "nvme0")
        func readings(errors: Double) -> [Reading] {
            [
                .measurement(
                    Measurement(component: drive, quantities: [Quantity(.mediaErrors, errors, .count, kind: .counter)])),
                .use(DeviceUse(component: drive, carries: [Carried(kind: .mount, name: "/")])),
            ]
        }
        var server: SimulatedServer = try SimulatedServer(Self.healthy)
        for errors in [1.0, 30] {
            server.probes["disk"] = readings(errors: errors)
            server.run(seconds: 240)
        }
        try #require(server.assessment.health == .red)
        for _ in 1...2 {
            try server.restart()
            #expect(server.run(seconds: 240).last == .red)
        }
        server.pause(seconds: 86_400)
        try server.restart()
        #expect(server.run(seconds: 240).last == .yellow)
    }

    @Test func aRejectedPassEndsWhenTheReadingsChange() throws {
        var (server, random): (SimulatedServer, Random) = (try SimulatedServer(Self.healthy), Random(seed: 1))
        server.run(seconds: 20)
        take(.manyGoBad, on: &server.sensors, &random)
        #expect(server.settle() == .unknown)
        try server.restart()
        server.sensors = Self.healthy
        server.sensors.set("CPU Temp", to: 93)
        #expect(server.settle() == .red)
    }
}
