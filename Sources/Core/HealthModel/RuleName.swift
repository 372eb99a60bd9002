/// The IDs of the rules that code outside the assessment asks about. The rules take their IDs from here.
package enum RuleName {
    package static let carrierLost: String = "link.carrier-lost"
    package static let bondDown: String = "bond.down"
    package static let replicaBehind: String = "replica.behind"
    package static let replicaDisconnected: String = "replica.disconnected"
    package static let logOverflow: String = "bmc.log-overflow"
    package static let driveStalled: String = "drive.stalled"
    package static let storageHung: String = "storage.hung"

    package static let stall: Set<String> = [driveStalled, storageHung]
    package static let lostLink: Set<String> = [carrierLost, bondDown]
}
