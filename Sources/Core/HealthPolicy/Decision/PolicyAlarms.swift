package import HealthModel

extension Proposal {
    func raisingSimulationFailure(_ consequence: String, _ failure: String) -> Proposal {
        raising(
            .simulationFailed,
            "\(consequence), because the change cannot be simulated; check that crm_simulate -LS works: \(failure)")
    }
}

extension Finding {
    /// For messages: "CPU Temp: temperature.upper-critical". Unlike the evidence, it does not change with each reading.
    package var label: String { "\(partName): \(rule)" }
}

extension [String] {
    var commaList: String { joined(separator: ", ") }
}

extension Duration {
    var inSeconds: String { "\(wholeMilliseconds / 1000) s" }
    var inMinutes: String { "\(wholeMilliseconds / 60_000) min" }
}
