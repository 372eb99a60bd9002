internal import HealthModel
internal import LinuxAccess

/// The variables of one UPS, as upsc(8) prints them.
struct UPSStatus: Sendable {
    enum Source {
        case mains, battery
        /// Its output is switched off.
        case nothing
    }

    let source: Source
    private let flags: Set<Substring>
    private let variables: [Substring: String]

    /// nil without a status that names the power source, as while the driver starts.
    init?(_ output: [UInt8]) {
        variables = String(decoding: output, as: UTF8.self).split(whereSeparator: \.isNewline).reduce(into: [:]) {
            all, line in
            let pair: [Substring] = line.split(separator: ":", maxSplits: 1)
            if pair.count == 2 {
                all[pair[0]] = Printable.clean(pair[1].split(separator: " ").joined(separator: " "), limit: 64)
            }
        }
        flags = Set(variables["ups.status"]?.split(separator: " ") ?? [])
        // A calibration drains the battery on purpose, and some models add OFF to OL or OB while they feed the load.
        if flags.contains("OL") || flags.contains("CAL") || flags.contains("BYPASS") && !flags.contains("OB") {
            source = .mains
        } else if flags.contains("OB") {
            source = .battery
        } else if flags.contains("OFF") {
            source = .nothing
        } else {
            return nil
        }
    }

    var needsNewBattery: Bool { flags.contains("RB") }

    /// Some models report a runtime of zero instead of none.
    func isLow(minimumRuntime: Duration) -> Bool {
        guard source == .battery else { return flags.contains("LB") && !flags.contains("CAL") }
        return flags.contains("LB") || flags.contains("FSD")
            || number("battery.runtime").map { $0 > 0 && .seconds($0) <= minimumRuntime } == true
    }

    var identity: [String: String] {
        ["vendor": "ups.mfr", "model": "ups.model", "serial": "ups.serial", "status": "ups.status"].compactMapValues {
            variables[$0]
        }
    }

    var quantities: [Quantity] {
        [
            number("battery.charge").map { Quantity(.batteryCharge, min($0, 100), .percent) },
            number("battery.runtime").map { Quantity(.batteryRuntime, $0, .seconds) },
        ].compactMap(\.self)
    }

    private func number(_ name: Substring) -> Double? {
        variables[name].flatMap { Double($0) }.flatMap { (0...1e7).contains($0) ? $0 : nil }
    }
}
