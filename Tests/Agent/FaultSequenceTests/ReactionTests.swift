import HealthModel
import HealthTestKit
import Testing

/// What the BMC plan promises at the shipped settings, whenever a fault comes.
@Suite struct ReactionTests {
    static let vendors = ["dell", "hpe", "supermicro", "slow"]

    /// It has been quiet for a random time.
    private func server(_ sensors: [SensorReading], seed: UInt64) throws -> SimulatedServer {
        var (server, random) = (try SimulatedServer(sensors), Random(seed: seed))
        server.run(for: .milliseconds(Int.random(in: 30_000..<100_000, using: &random)))
        return server
    }

    private func heat(_ server: inout SimulatedServer, isLogged: Bool) throws -> (index: Int, before: Double?) {
        let index = try #require(server.sensors.processors.first)
        let before = server.sensors[index]
        server.sensors.set(index, to: try #require(before.thresholds?.upperCritical) + 1)
        if isLogged { server.logHeat(of: before, .assertion) }
        return (index, before.value)
    }

    @Test(arguments: vendors, [true, false])
    func heatIsConfirmedInTimeButNotByOneSample(vendor: String, isLogged: Bool) async throws {
        let sensors = try await VendorProfile.sensors(of: vendor)
        for seed in 1...6 as ClosedRange<UInt64> {
            var server = try server(sensors, seed: seed)
            _ = try heat(&server, isLogged: isLogged)
            server.run(for: .milliseconds(1990))
            #expect(server.assessment.health != .red, "seed \(seed)")
            server.run(for: .milliseconds(isLogged ? 1100 : 10_100))
            #expect(server.assessment.health == .red, "seed \(seed)")
        }
    }

    @Test(arguments: vendors) func risingHeatIsConfirmedByItsNextSample(vendor: String) async throws {
        let sensors = try await VendorProfile.sensors(of: vendor)
        for seed in 1...6 as ClosedRange<UInt64> {
            var server = try server(sensors, seed: seed)
            let index = try heat(&server, isLogged: true).index
            for _ in 1...4 {
                server.run(for: .milliseconds(400))
                server.sensors.set(index, to: try #require(server.sensors[index].value) + 1)
            }
            #expect(server.assessment.health == .red, "seed \(seed)")
        }
    }

    @Test(arguments: vendors) func everySensorIsReadOftenWhileTheLogIsFull(vendor: String) async throws {
        var server = try server(try await VendorProfile.sensors(of: vendor), seed: 4)
        server.isLogFull = true
        server.run(seconds: 60)
        let before = server.requests
        server.run(seconds: 60)
        #expect(server.requests - before >= 6 * server.sensors.count)
    }

    /// A BMC shows a spike until its next sample.
    @Test(arguments: vendors, [300, 1000, 1990])
    func aSpikeIsNoFault(vendor: String, milliseconds: Int) async throws {
        var server = try server(try await VendorProfile.sensors(of: vendor), seed: 1)
        var random = Random(seed: 2)
        for _ in 0..<30 {
            let (index, before) = try heat(&server, isLogged: true)
            try #require(!server.run(for: .milliseconds(milliseconds)).contains(.red))
            server.sensors.set(index, to: before)
            server.logHeat(of: server.sensors[index], .deassertion)
            for _ in 0..<Int.random(in: 60..<90, using: &random) {
                server.run(for: .milliseconds(100))
                try #require(server.assessment.health != .red)
            }
        }
    }

    @Test(arguments: vendors) func anIdleBMCIsReadWholeEachMinuteAndLittleMore(vendor: String) async throws {
        var server = try server(try await VendorProfile.sensors(of: vendor), seed: 3)
        let before = server.requests
        let health = server.assessment.health
        #expect(Set(server.run(seconds: 600)) == [health] && health != .unknown)
        #expect(
            server.gaps.count == server.sensors.count && server.gaps.values.allSatisfy { $0.longest <= .seconds(60) })
        #expect((server.requests - before) / 10 <= server.sensors.count + 120)
    }
}
