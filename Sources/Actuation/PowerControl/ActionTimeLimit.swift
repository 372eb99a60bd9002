/// How long the fence agent can run for one action, without its option `delay`.
struct ActionTimeLimit {
    /// Time to close a session and report the result.
    private static let slack: Duration = .seconds(2)

    /// The agent is still running then only if something hangs that has no limit of its own.
    let hardDeadline: Duration

    init(_ action: FenceAction, _ timing: PowerTiming, hasPasswordScript: Bool) {
        let power: Duration =
            switch action {
            case .on: timing.powerTimeout + timing.powerWait
            case .off: timing.longestOff
            case .reboot: timing.longestOff + timing.longestStatus + timing.powerWait
            default: timing.longestStatus
            }
        let contact: Duration = [.off, .reboot, .monitor].contains(action) ? timing.contactTimeout ?? .zero : .zero
        hardDeadline = power + contact + (hasPasswordScript ? timing.loginTimeout : .zero) + Self.slack
    }

    /// The process has ended by then, even if its last message blocks.
    var exit: Duration { hardDeadline + HardDeadline.patience }
}
