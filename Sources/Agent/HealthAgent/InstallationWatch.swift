internal import AgentCore
internal import HealthModel
internal import LinuxAccess

/// Finds the flaws of this node's installation that force shadow mode.
struct InstallationWatch {
    /// A BMC device that is missing from the start looks like a broken installation. One that disappears later, or does
    /// not answer, may be the first sign of a failing board, and must not keep services on the node.
    private enum BMCAccess: Equatable {
        case untried
        case missing(String)
        case reached
    }

    private static let missingCauses: [ProbeOutcome.Cause?] = [.noDevice, .permission, .configuration]

    /// nil: the files are taken to be complete.
    var files: Installation?
    private(set) var flaw: InstallationFlaw?
    private var bmc: BMCAccess = .untried

    mutating func received(_ report: ProbeReport) {
        guard report.probe == "bmc", bmc != .reached else { return }
        let isMissing: Bool = report.outcome.status == .failed && Self.missingCauses.contains(report.outcome.cause)
        bmc =
            isMissing
            ? .missing(Printable.clean(report.outcome.message ?? "The BMC cannot be opened", limit: 400)) : .reached
    }

    /// - Returns: whether `flaw` has changed.
    mutating func check(needsBMC: Bool) -> Bool {
        let previous: InstallationFlaw? = flaw
        flaw = files?.flaw.map { InstallationFlaw($0.what, until: $0.until) }
        if flaw == nil, needsBMC, case .missing(let message) = bmc {
            flaw = InstallationFlaw(
                String(message.dropLast(message.hasSuffix(".") ? 1 : 0)),
                until:
                    "the BMC is read. On a server without a BMC, set required = false under [bmc] and restart forewarnd"
            )
        }
        return flaw != previous
    }
}
