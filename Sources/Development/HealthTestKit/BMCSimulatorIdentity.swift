extension BMCSimulator {
    /// Who the BMC is, as the option `bmc_identity` has it: the GUID of its lan.conf, and the manufacturer, product and device
    /// of its sim.emu (lab/bmc/generate.py). Each simulator of a process has a GUID of its own.
    package var identity: String {
        let line = BMCSimulatorProcess.read(directory + "/lan.conf").split(separator: "\n")
            .first { $0.contains("guid ") }
        return (line?.split(separator: " ").last.map(String.init) ?? "") + "/4753/3842/0"
    }
}
