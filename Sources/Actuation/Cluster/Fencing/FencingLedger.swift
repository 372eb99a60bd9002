internal import HealthModel
internal import LinuxAccess
internal import Migrations

/// When a power-off was asked of the fencer.
package struct PowerOffOrder: Equatable, Sendable {
    /// Seconds since 1970, read before the fence history was.
    package var at: Int64
    /// Successes that the fence history showed before the order although they bear a later time: the clock was set back
    /// since. They prove nothing of this order. Seconds since 1970; empty as long as clocks only go forward.
    package var before: [Int64]

    package init(at: Int64, before: [Int64] = []) {
        self.at = at
        self.before = before
    }
}

/// Remembers every power-off that was asked of the fencer, on disk and before it is asked.
///
/// Two rules rest on it: one power-off for a cause, and so many in a day. What cannot be remembered is not done.
package actor FencingLedger {
    struct Entry: Codable, Equatable {
        var nonce: String
        var node: String
        var reason: String
        /// Seconds since 1970.
        var at: Int64
        /// `PowerOffOrder.before`; absent where it is empty.
        var before: [Int64]?
        var boot: String
        /// Nanoseconds since that boot.
        var instant: MonotonicInstant

        var order: PowerOffOrder { PowerOffOrder(at: at, before: before ?? []) }
    }

    /// The answer to a reservation.
    package enum Reservation: Equatable, Sendable {
        case granted
        /// This cause has had its power-off.
        case used(PowerOffOrder)
        case refused(String)
    }

    /// Oldest entries are dropped beyond this; at two a day it is more than half a year.
    static let entryLimit = 512
    private static let day = Duration.seconds(86_400)

    private let path: String
    /// Never set aside: without it the budget would be whole again.
    private let file: StoredFile<[Entry]>
    private let budget: Int
    private let boot: String
    private let clock: ActuatorClock

    /// - Parameters:
    ///   - path: a file in the actuator's own state directory.
    ///   - budget: power-offs within 24 hours.
    package init(path: String, budget: Int, boot: String, clock: ActuatorClock) {
        self.path = path
        file = StoredFile(.powerOffs, path: path, sizeLimit: 1 << 20)
        self.budget = budget
        self.boot = boot
        self.clock = clock
    }

    /// Takes one power-off from the budget for this cause. Once granted it is spent, whatever comes of it.
    package func reserve(_ order: PowerOffOrder, nonce: String, node: String, reason: String) -> Reservation {
        let entries: [Entry]
        do {
            entries = try load()
        } catch {
            return .refused(sentence(error))
        }
        if let earlier = entries.first(where: { $0.nonce == nonce }) { return .used(earlier.order) }
        let recent = entries.filter(isRecent)
        guard recent.count < budget else {
            return .refused("\(recent.count) power-offs within 24 hours are the limit (\(budget)).")
        }
        let entry = Entry(
            nonce: nonce, node: node, reason: reason, at: order.at, before: order.before.isEmpty ? nil : order.before,
            boot: boot, instant: clock.now())
        do {
            try file.save((entries + [entry]).suffix(FencingLedger.entryLimit))
        } catch {
            return .refused("The power-off cannot be recorded, so it is not done: \(error)")
        }
        return .granted
    }

    /// For a reservation of which the fencer was never told. If that cannot be recorded, it stays spent.
    func release(_ nonce: String) { try? file.save(load().filter { $0.nonce != nonce }) }

    /// The one power-off of this cause; nil if it had none, or if the record cannot be read, which `reserve` tells.
    package func order(of nonce: String) -> PowerOffOrder? { try? load().first { $0.nonce == nonce }?.order }

    /// Whether a power-off of the node that ended then was ordered for a hang.
    func wasForHang(_ node: String, completed: Int64) -> Bool {
        guard let entry: Entry = try? load().last(where: { $0.node == node }) else { return false }
        return entry.reason == StallView.reason && (0...300).contains(completed - entry.at)
    }

    /// The nonce of the node's newest power-off; nil if it had none, or if the record cannot be read.
    func newestNonce(of node: String) -> String? { try? load().last { $0.node == node }?.nonce }

    /// One sentence if no power-off can be granted because the record cannot be read; the file is left as it is.
    package func trouble() -> String? {
        do {
            _ = try load()
            return nil
        } catch {
            return sentence(error)
        }
    }

    private func sentence(_ error: any Error) -> String {
        "The record of earlier power-offs cannot be read, so duplicate requests cannot be detected and no node is powered off: "
            + "\(error) Look at \(path), and move it away only if no power-off happened within 24 hours."
    }

    private func load() throws -> [Entry] { try file.read() ?? [] }

    /// Within one boot by the boot clock, across boots by wall time; an entry from the future counts, because a clock
    /// that was set back must not refill the budget.
    private func isRecent(_ entry: Entry) -> Bool {
        guard entry.boot == boot else { return entry.at > clock.wallSeconds() - 86_400 }
        return entry.instant.age(at: clock.now()) < FencingLedger.day
    }
}
