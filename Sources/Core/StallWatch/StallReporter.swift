/// The decisions of `forewarn-stall`, without I/O or a clock. It only reports: a node with a hung disk cannot know
/// whether a peer could take over. Times are since the boot.
package struct StallReporter: Sendable {
    private struct Drive {
        let devices: [String]
        var timer: StallTimer = StallTimer()
        /// Of the present stall, or of the next one.
        var id: UInt64 = .random(in: 1 ... .max)
    }

    /// An actuator repeats its order twice a minute while its daemon runs.
    private static let longestSilence: Duration = .seconds(120)

    private let node: UInt32
    private var drives: [Drive] = []
    private var order: (consent: StallMessage.Consent, at: Duration)?

    package init(node: UInt32) {
        self.node = node
    }

    /// Until the next sample.
    package var pause: Duration { .seconds(drives.contains { $0.timer.length > .zero } ? 1 : 2) }

    /// - Returns: the report of the longest stall; nil if none is notable.
    package mutating func sample(at now: Duration, answering nonce: UInt64 = 0, from read: RequestCounters.Source)
        -> StallMessage?
    {
        for index in drives.indices {
            let before: Duration = drives[index].timer.length
            if let counters: RequestCounters = RequestCounters(of: drives[index].devices, from: read) {
                drives[index].timer.take(counters, at: now)
            } else {
                drives[index].timer = StallTimer()
            }
            if drives[index].timer.length < before { drives[index].id = .random(in: 1 ... .max) }
        }
        guard let order, let worst: Drive = drives.max(by: { $0.timer.length < $1.timer.length }),
            worst.timer.seconds >= StallTimer.notableSeconds
        else { return nil }
        let wasSilent: Bool = now - worst.timer.length - order.at > Self.longestSilence
        return .stalled(
            StallMessage.Report(
                id: worst.id, seconds: worst.timer.seconds, device: worst.devices[0],
                consent: wasSilent ? .silent : order.consent,
                nonce: nonce))
    }

    /// - Returns: the reply.
    package mutating func receive(
        _ message: StallMessage, of sender: UInt32, at now: Duration, from read: RequestCounters.Source
    )
        -> StallMessage?
    {
        switch message {
        case .watch(let consent, let wanted) where sender == node:
            order = (consent, now)
            // A hung drive can hold up the disk probe, until the daemon no longer knows the drive.
            drives.removeAll { !wanted.contains($0.devices) && $0.timer.length == .zero }
            drives += wanted.filter { devices in !drives.contains { $0.devices == devices } }.map { Drive(devices: $0) }
            return .watching
        case .challenge(node, let nonce): return sample(at: now, answering: nonce, from: read)
        default: return nil
        }
    }
}
