internal import HealthModel
internal import LinuxAccess

/// Times and numbers as a person reads them.
package enum DisplayText {
    /// Up to two decimals, without trailing zeros.
    package static func number(_ value: Double) -> String {
        guard value.magnitude < 1e15 else { return "\(value)" }
        let hundredths = Int64((value.magnitude * 100).rounded())
        let sign = value < 0 && hundredths > 0 ? "-" : ""
        let (whole, rest) = hundredths.quotientAndRemainder(dividingBy: 100)
        if rest == 0 { return "\(sign)\(whole)" }
        let digits = rest < 10 ? "0\(rest)" : rest % 10 == 0 ? "\(rest / 10)" : "\(rest)"
        return "\(sign)\(whole).\(digits)"
    }

    /// The time of day, "2026-01-31 23:59:59" (UTC).
    package static func now() -> String { CivilDate.text(Int64(WallClock.now())) }

    /// What a device, a file or the kernel says, fit for a terminal.
    package static func clean(_ text: String) -> String { Printable.clean(text) }
}
