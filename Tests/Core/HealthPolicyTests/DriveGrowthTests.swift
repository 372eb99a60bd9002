import HealthModel
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// The rows for drives whose counters grow, under the daemon's assessor.
@Suite struct DriveGrowthTests {
    /// One reading every ten minutes, the counter growing by `step` each time.
    private func rules(after readings: Int, of name: QuantityName, from start: Double, step: Double) -> Set<String> {
        var bench = MeasurementBench(book: .standard)
        for index in 0..<readings {
            let value = start + Double(index) * step
            bench.find(MeasurementBench.drive("sda", [Quantity(name, value, .count, kind: .counter)]))
            bench.pass(after: 600, nextWithin: 1200)
        }
        return Set(bench.assessment.findings.filter { $0.confidence == .confirmed }.map(\.rule))
    }

    /// Behind a RAID controller the component is the slot. A used drive that is put in did not grow its errors here.
    @Test func anotherDriveHasAPastOfItsOwn() {
        var bench = MeasurementBench(book: .standard)
        for (serial, errors) in [("OLD", 0.0), ("NEW", 500)] {
            for _ in 0..<4 {
                bench.find(
                    MeasurementBench.drive(
                        "slot", [Quantity(.uncorrectedWrites, errors, .count, kind: .counter)], serial: serial))
                bench.pass(after: 600, nextWithin: 1200)
            }
        }
        #expect(!bench.assessment.findings.contains { $0.rule.hasSuffix("-growing") })
        bench.find(
            MeasurementBench.drive("slot", [Quantity(.uncorrectedWrites, 900, .count, kind: .counter)], serial: "NEW"))
        for _ in 0..<3 { bench.pass(after: 600, nextWithin: 1200) }
        #expect(bench.assessment.findings.contains { $0.rule == "scsi.uncorrected-growing" })
    }

    /// No part fails, and a file system that is full moves along with the workload.
    @Test func aFullFileSystemMovesNothing() {
        var bench = MeasurementBench(requiredProbes: ["system"], book: .standard, probe: "system")
        bench.find(
            Measurement(
                component: Component(kind: .fileSystem, id: "/srv", name: "/srv"),
                quantities: [Quantity(.spaceFree, 0.5, .percent)]))
        #expect(bench.passes(5).health == .yellow)
    }

    /// What the receiver shows of a port that a person has switched off is noise.
    @Test func noLightIsMissedAtAPortThatWasSwitchedOff() {
        func health(_ state: StateName) -> NodeHealth {
            var bench = MeasurementBench(requiredProbes: ["nic"], book: .standard, probe: "nic")
            bench.find(
                Measurement(
                    component: Component(kind: .nic, id: "eth0", name: "eth0"),
                    quantities: [Quantity(.opticReceivePower, -40, .dBm)], states: [state]))
            return bench.passes(5).health
        }
        #expect(health(.administrativelyDown) == .green)
        #expect(health(.carrierUp) != .green)
    }

    @Test(arguments: [
        (QuantityName.interfaceErrors, 10.0, "drive.interface-errors-growing"),
        (.reallocatedSectors, 2, "drive.reallocated-sectors-growing"),
        (.reportedUncorrectable, 5, "drive.reported-uncorrectable-growing"),
        (.mediaErrors, 5, "nvme.media-errors-growing"), (.uncorrectedWrites, 5, "scsi.uncorrected-growing"),
    ])
    func whatGrowsNowIsWorseThanWhatStands(name: QuantityName, step: Double, rule: String) {
        #expect(rules(after: 12, of: name, from: 20, step: step).contains(rule))
        #expect(!rules(after: 12, of: name, from: 20, step: 0).contains(rule))
        #expect(!rules(after: 1, of: name, from: 20, step: step).contains(rule))
    }
}
