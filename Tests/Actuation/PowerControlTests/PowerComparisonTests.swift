import HealthModel
import LinuxAccess
import Testing

@testable import PowerControl

private protocol Controlling {
    init(
        device: String, transport: any PowerTransport, clock: any PowerClock, timing: PowerTiming,
        note: @escaping (String) -> Void)
    var crossCheck: BMCCrossCheck? { get set }
    func measureOff() throws(PowerError) -> PowerController.MeasuredOff
    func reboot() throws(PowerError) -> PowerController.RebootOutcome
    func on() throws(PowerError) -> PowerController.OnOutcome
    func status(isToBeBelieved: Bool) throws(PowerError) -> ChassisPowerState
}

extension PowerController: Controlling {}
extension OldPowerController: Controlling {}

/// The old and the new code make the same requests at the same instants with the same timeouts, and give the same result.
@Suite struct PowerComparisonTests {
    private func run<Controller: Controlling>(_ type: Controller.Type, _ action: String, seed: UInt64)
        -> (calls: [GeneratedBMC.Call], elapsed: Duration, result: String, code: String)
    {
        let bmc: GeneratedBMC = GeneratedBMC(seed: seed)
        defer { bmc.end() }
        var controller: Controller = Controller(device: "bmc-test", transport: bmc, clock: bmc, timing: bmc.timing) {
            _ in
        }
        controller.crossCheck = bmc.crossCheck()
        do {
            let result: String =
                switch action {
                case "off": "\(try controller.measureOff())"
                case "reboot": "\(try controller.reboot())"
                case "on": "\(try controller.on())"
                default: "\(try controller.status(isToBeBelieved: seed % 4 != 0))"
                }
            return (bmc.calls, bmc.elapsed, result, "success")
        } catch {
            return (bmc.calls, bmc.elapsed, error.description, error.code.rawValue)
        }
    }

    @Test(arguments: ["off", "reboot", "on", "status"]) func theyAgree(action: String) throws {
        let seeds: UInt64 = Environment.value("FOREWARN_POWER_SEEDS").flatMap { UInt64($0) } ?? 1000
        var (results, requests): ([String: Int], Int) = ([:], 0)
        for seed in 0..<seeds {
            let old = run(OldPowerController.self, action, seed: seed)
            let new = run(PowerController.self, action, seed: seed)
            try #require(old.calls == new.calls && old.elapsed == new.elapsed, "seed \(seed)")
            try #require(old.result == new.result, "seed \(seed)")
            results[new.code, default: 0] += 1
            requests += new.calls.count
        }
        print("\(action): \(seeds) seeds, \(requests) requests, \(results.sorted { $0.key < $1.key })")
        #expect(Set(results.keys).isSuperset(of: ["success", "timeout", "not-confirmed", "interrupted"]))
    }
}
