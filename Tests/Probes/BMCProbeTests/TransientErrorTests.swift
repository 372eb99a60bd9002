internal import HealthModel
internal import HealthTestKit
internal import ProbeRuntime
internal import Testing

@testable internal import BMCProbe

extension RealBMC {
    @Suite("Transient session errors")
    struct TransientErrorTests {
        @Test("sessions that die right after login do not cost the SDR cache")
        func cacheSurvives() async throws {
            try await TestBMC.with { bmc in
                let relay = try UDPRelay(to: bmc.simulator.address)
                defer { relay.stop() }
                let target = bmc.target(address: relay.address)
                let probe = try bmc.probe(target)
                #expect(await probe.read(.sweep).outcome == .complete)
                for _ in 0..<3 {
                    // Five requests open a session. The sixth asks whether the cache is current.
                    relay.behave(.silent(after: 5))
                    #expect(await probe.read(.sweep).outcome.status == .failed)
                    let records = SDRCacheFile(path: target.cachePath)?.recordCount()
                    #expect(records == 15)
                }
                relay.behave(.forward)
                let result = await probe.read(.sweep)
                #expect(result.outcome == .complete && result.sweep)
            }
        }

        @Test("a session refused for an unknown reason is not a failed SDR download")
        func refusedSession() async throws {
            try await TestBMC.with { bmc in
                let relay = try UDPRelay(to: bmc.simulator.address)
                defer { relay.stop() }
                let probe = try bmc.probe(bmc.target(address: relay.address))
                let target = bmc.target()
                let flags = try WorkaroundFlags.mask(of: target)
                var sessions: [BMCSession] = []
                while let session = try? BMCSession(target, workaroundFlags: flags, mapping: .init(target: target)) {
                    sessions.append(session)
                }
                // The refusal arrives; the request for its reason is lost, as when the BMC restarts.
                relay.behave(.silent(after: 2))
                #expect(await probe.read(.sweep).outcome.message?.contains("internal IPMI error") == true)
                sessions = []
                relay.behave(.forward)
                let result = await probe.read(.sweep)
                #expect(result.outcome == .complete && result.sweep)
            }
        }
    }
}
