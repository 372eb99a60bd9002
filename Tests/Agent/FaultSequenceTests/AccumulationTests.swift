import HealthModel
import HealthTestKit
import Testing

/// Faults, unreadable parts and restarts in a seeded order, and never a repair.
@Suite struct AccumulationTests {
    private enum Step: String, CaseIterable {
        case fanStops, allFansStop, supplyLosesInput, supplyFails, supplyIsPulled, supplyPredictsFailure
        case processorsOverheat, uncorrectableError, faultyPartsBecomeUnreadable, restart
    }

    /// - Returns: whether the step alone makes a healthy server red.
    private func take(_ step: Step, on server: inout SimulatedServer, _ random: inout Random) throws -> Bool {
        let supply = Int.random(in: 0...1, using: &random)
        let status = server.sensors.supplies[supply]
        let isFitted = server.sensors[status].eventBits & 1 == 1
        func add(_ bits: Int) {
            if isFitted { server.sensors.set(status, bits: server.sensors[status].eventBits | bits) }
        }
        switch step {
        case .fanStops:
            if let fan = server.sensors.turningFans.randomElement(using: &random) { server.sensors.set(fan, to: 0) }
        case .allFansStop:
            let fans = server.sensors.turningFans
            for fan in fans { server.sensors.set(fan, to: 0) }
            return !fans.isEmpty
        case .supplyLosesInput:
            add(0b1000)
            server.sensors.cutInput(ofSupply: supply + 1)
        case .supplyFails: add(0b10)
        case .supplyPredictsFailure: add(0b100)
        case .supplyIsPulled:
            server.sensors.set(status, bits: 0, isFault: false)
            server.sensors.cutInput(ofSupply: supply + 1)
        case .processorsOverheat:
            let processors = server.sensors.processors
            for processor in processors { server.sensors.set(processor, to: 100) }
            return !processors.isEmpty
        case .uncorrectableError:
            server.logMemoryEvent(offset: 1)
            return true
        case .faultyPartsBecomeUnreadable:
            for index in server.sensors.indices where server.sensors[index].state == .critical {
                if Bool.random(using: &random) { server.sensors.makeUnreadable(index) }
            }
        case .restart: try server.restart()
        }
        return false
    }

    private static let vendors = ["dell", "hpe", "supermicro", "lenovo"]

    @Test(arguments: vendors) func noFaultHidesAnother(vendor: String) async throws { try await check(vendor, 1...3) }

    @Test(arguments: vendors) func noFaultHidesAnotherInFull(vendor: String) async throws {
        try await check(vendor, 4...100)
    }

    private func check(_ vendor: String, _ seeds: ClosedRange<UInt64>) async throws {
        let sensors = try await VendorProfile.sensors(of: vendor) + .insideSupply(1) + .insideSupply(2)
        for seed in seeds {
            var (server, random) = (try SimulatedServer(sensors), Random(seed: seed))
            server.run(seconds: 30)
            var (steps, wasRed) = ([Step](), false)
            for _ in 1...6 {
                let step = try #require(Step.allCases.randomElement(using: &random))
                steps.append(step)
                let hadReadableHeat = server.sensors.processors.contains { server.sensors[$0].state == .critical }
                let isRedAlone = try take(step, on: &server, &random)
                // This BMC logs none of these faults, so a sweep has to find them.
                let (early, late) = (server.run(seconds: 80), Set(server.run(seconds: 30)))
                let story: Comment =
                    "seed \(seed), \(steps.map(\.rawValue)): \(Set(early)), then \(late); \(server.faults)"
                try #require(late.count == 1, story)
                if step == .restart {
                    // The new process must confirm a fault itself (I2), which it cannot if the hot part is unreadable.
                    let isUnprovable = steps.contains(.processorsOverheat) && !hadReadableHeat
                    if wasRed { try #require(late == [.red] || (isUnprovable && late == [.unknown]), story) }
                    if wasRed { try #require(!early.contains(.green), story) }
                } else if wasRed {
                    try #require(Set(early).union(late) == [.red], story)
                }
                if isRedAlone { try #require(late == [.red], story) }
                wasRed = late == [.red]
            }
        }
    }
}
