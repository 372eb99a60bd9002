internal import FoundationEssentials
internal import HealthModel
internal import HealthTestKit
internal import LinuxAccess
internal import ProbeRuntime
internal import Testing

@testable internal import BMCProbe

extension RealBMC {
    @Suite("BMCs shaped like real servers")
    struct VendorBMCTests {
        private func with(_ profile: String, _ body: (TestBMC) async throws -> Void) async throws {
            let simulator = try BMCSimulator(profile: profile)
            defer { simulator.stop() }
            try await body(TestBMC(simulator))
        }

        @Test("sensors with one number on three LUNs are distinct", arguments: [[], ["assumebmcowner"]])
        func luns(flags: [String]) async throws {
            try await with("lenovo") { bmc in
                for lun in [0, 1] {
                    try bmc.simulator.console("sel_add 0x20 2 0 0 0 0 0x20 \(lun) 4 0x0c 4 0x6f 1 0 0")
                }
                let report = try await bmc.probe(bmc.target(workaroundFlags: ["opensesspriv"] + flags)).report()
                let first = report.sensors.filter { $0.sensorNumber == 1 }
                #expect(
                    first.map(\.component.id) == ["CPU 1 Temp#1", "CPU 2 Temp#1@0x20.1", "Power Supply 1#1@0x20.3"])
                #expect(first.map(\.value) == [45, 46, nil])
                #expect(report.sensors.allSatisfy { $0.state == .nominal })
                #expect(report.entries.map(\.component.id) == ["P1 DIMM 1#4", "P2 DIMM 1#4@0x20.1"])
            }
        }

        @Test("a controller that is absent or silent costs only its own sensors", arguments: [false, true])
        func deadController(isSilent: Bool) async throws {
            try await with("dell") { bmc in
                let relay = try UDPRelay(to: bmc.simulator.address)
                defer { relay.stop() }
                relay.behave(isSilent ? .silentControllers : .forward)
                let probe = try bmc.probe(bmc.target(address: relay.address, cipherSuite: 1))
                let report = await probe.report()
                #expect(report.outcome == .complete)
                #expect(report.sensors.count { $0.state == .unknown } == (isSilent ? 13 : 12))
                #expect(try report.sensor("Inlet Temp").value == 21)
                #expect(try report.sensor("PCH Temp").value == (isSilent ? nil : 51))
                relay.behave(.forward)
                #expect(try await probe.report().sensor("PCH Temp").value == 51)
                #expect(relay.requests < 80, "no session for each dead sensor")
            }
        }

        @Test("sensors that answer with an error hide no others", arguments: [[1], [4, 5], [13]] as [[UInt8]])
        func failingSensors(numbers: [UInt8]) async throws {
            try await TestBMC.with { bmc in
                let relay = try UDPRelay(to: bmc.simulator.address)
                defer { relay.stop() }
                relay.behave(.failingSensors(Set(numbers)))
                let probe = try bmc.probe(bmc.target(address: relay.address, cipherSuite: 1))
                for _ in 0..<2 {
                    let report = await probe.report()
                    #expect(report.outcome == .complete && report.sensors.count == 13)
                    #expect(report.sensors.filter { $0.state == .unknown }.map { UInt8($0.sensorNumber) } == numbers)
                }
            }
        }

        /// With such an interval every BMC is too slow for a sweep in one pass.
        private func hurried(_ bmc: TestBMC) throws -> BMCProbe {
            try BMCProbe(bmc.target(), deadline: .seconds(60), interval: .microseconds(1))
        }

        private func next(_ probe: BMCProbe) async -> ProbeReport {
            let result = await probe.read(.due)
            await probe.delivered()
            #expect(result.outcome == .complete)
            return ProbeReport(
                probe: "bmc", source: "", sequence: 1, observedAt: MonotonicClock.now(), wallTime: 0,
                durationMilliseconds: 0, outcome: result.outcome, readings: result.readings, sweep: result.sweep)
        }

        private func sweep(_ probe: BMCProbe) async -> [ProbeReport] {
            var reports: [ProbeReport] = []
            while reports.last?.isSweep != true, reports.count < 20 { reports.append(await next(probe)) }
            return reports
        }

        @Test("a slow sweep resumes, arrives whole, and lets the SEL through in every pass")
        func slowSweep() async throws {
            try await with("slow") { bmc in
                let probe = try hurried(bmc)
                let first = await sweep(probe)
                #expect(first.count > 5 && first.allSatisfy { $0.selStatus != nil })
                #expect(first.flatMap(\.sensors).map(\.recordID) == Array(1...180))
                _ = await next(probe)
                try bmc.addEntry(type: 0x0C, number: 4, event: 0x6F, data: 0xA1)
                let second = await sweep(probe)
                #expect(second[0].entries.count == 1 && second[0].selStatus?.sensorsSteady == true)
                #expect(second.count < first.count && second.last?.sensors.count { $0.state == .nominal } == 180)
            }
        }

        @Test("a BMC that turns to nonsense in mid-sweep is not steady, and the sweep starts again")
        func nonsense() async throws {
            try await with("slow") { bmc in
                let probe = try hurried(bmc)
                _ = await sweep(probe)
                for _ in 0..<3 { _ = await next(probe) }
                for number in 1...111 {
                    let path = "\(bmc.simulator.directory)/sensors/20-0-\(number).val"
                    try "0\n".write(toFile: path, atomically: false, encoding: .utf8)
                }
                // Each sensor polls its file on a timer of its own, so one can lag behind the first and the last.
                _ = try await bmc.probe().report { report in
                    report.sensors.count { $0.value == -128 || ($0.value ?? Double($0.eventBits)) == 0 } == 111
                }
                let reports = await sweep(probe)
                #expect(reports[0].selStatus?.sensorsSteady == false)
                #expect(try reports.last?.sensor("P1 DIMM 1 Temp").value == -128)
            }
        }
    }
}

@Suite struct SensorCollectionTests {
    private let start = MonotonicInstant(nanoseconds: 0)

    private func sensors() throws -> [SDRSensor] {
        try (1...3).map {
            var sensor = try #require(SDRSensor(bytes: SDRDecodingTests.FullRecord().bytes))
            sensor.recordID = UInt16($0)
            return sensor
        }
    }

    @Test(arguments: ["localhost", "LocalHost", "127.0.0.1", "::1"]) func localhostIsExplained(host: String) {
        let target = BMCTarget(
            transport: .lan(.init(host: host, username: nil, password: nil)), cacheDirectory: "/none")
        let error = #expect(throws: BMCError.self) { try target.validate() }
        #expect(error?.code == .configuration && error?.message.contains("in-band") == true)
    }

    @Test func reportedAndOldSamplesAreReadAgain() throws {
        let sensors = try sensors()
        var progress = SweepProgress()
        var batch = progress.batch(watching: [2], at: start)
        batch.use(SDRTable(sensors))
        batch.add(sensors.prefix(2).map(SensorSample.init(unreadable:)), of: sensors)
        let isFinished = progress.advance(to: batch, isOutdated: false, at: start)
        #expect(!isFinished)
        #expect(progress.batch(watching: [], at: start).pending.map(\.recordID) == [2, 3])
        #expect(progress.batch(watching: [], at: start.advanced(by: .seconds(31))).samples.isEmpty)
    }

    @Test func aSharedRecordNeedsAllItsSensors() throws {
        var sensor = try sensors()[0]
        sensor.shareCount = 3
        var batch = SensorBatch(priority: [], isSweep: true)
        batch.use(SDRTable([sensor]))
        let two = Array(repeating: SensorSample(unreadable: sensor), count: 2)
        batch.add(two, of: [sensor])
        #expect(batch.pending == [sensor])
        batch.skip(sensor, keeping: two)
        #expect(batch.pending.isEmpty && batch.samples == two)
    }

    @Test func twoBrokenSensorsPauseTheirControllerOnlyOnce() throws {
        let sensors = try sensors()
        let later = start.advanced(by: .seconds(60))
        var backoff = BridgeBackoff()
        for sensor in sensors.prefix(2) { backoff.failed(sensor, at: start) }
        #expect(backoff.isPaused(sensors[2], at: start) && !backoff.isPaused(sensors[2], at: later))
        #expect(backoff.ordered(sensors).first == sensors[2])
        backoff.answered(sensors[2])
        for sensor in sensors.prefix(2) { backoff.failed(sensor, at: later) }
        #expect(sensors.map { backoff.isPaused($0, at: later) } == [true, true, false])
    }
}
