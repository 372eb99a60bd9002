internal import HealthModel
internal import RedfishClient
internal import ReportFormats

/// Which drives a degraded Redfish volume still uses.
enum VolumeLayout {
    /// nil unless the volume is degraded and all its members were read.
    /// - Parameter resources: by normalised URI.
    static func group(of volume: StoragePart, resources: [String: JSONValue]) -> RAIDGroup? {
        let links: [String] = (volume.resource["Links", "Drives"]?.array ?? []).compactMap(\.link).map(RedfishTree.key)
        let isMirror: Bool = volume.resource["VolumeType"]?.string == "Mirrored"
        guard volume.isFaulty, !volume.measurement.says(.reportedCritical), links.allSatisfy({ resources[$0] != nil }),
            let level = volume.resource["RAIDType"]?.string ?? (isMirror ? "RAID1" : nil)
        else { return nil }
        let members: [String] = links.filter { resources[$0]?["Status", "State"]?.string != "StandbySpare" }
        let active: [String] = members.filter { resources[$0].map(isLost) == false }
        // A pulled drive may no longer be listed. A mere warning does not show that: a predicted failure causes one too.
        let lacksMember: Bool =
            volume.measurement.says(.arrayDegraded) && !active.contains { resources[$0].map(isCritical) == true }
        // Redfish does not say which span a drive is in, so only the losses that every layout survives count as safe.
        let worstCase: String? = ["RAID10": "RAID5", "RAID50": "RAID5", "RAID60": "RAID6"][level]
        return RAIDGroup(
            level: worstCase ?? level, active: active, lost: max(members.count - active.count, lacksMember ? 1 : 0))
    }

    static func predictsFailureInUse(_ drive: JSONValue) -> Bool {
        drive["FailurePredicted"]?.bool == true && drive["Status", "State"]?.string == "Enabled" && !isOffline(drive)
    }

    private static func isLost(_ drive: JSONValue) -> Bool {
        let activities: [JSONValue?] =
            [drive["StatusIndicator"]]
            + (drive["Operations"]?.array ?? []).map { $0.first("Operation", "OperationName") }
        return isOffline(drive) || (isCritical(drive) && !predictsFailureInUse(drive))
            || activities.contains { $0?.string?.hasPrefix("Rebuild") == true }
    }

    private static func isCritical(_ drive: JSONValue) -> Bool { drive["Status", "Health"]?.string == "Critical" }

    private static func isOffline(_ drive: JSONValue) -> Bool {
        ["Absent", "Disabled", "UnavailableOffline"].contains(drive["Status", "State"]?.string)
            || ["Failed", "Offline"].contains(drive["Oem", "Dell"]?["DellPhysicalDisk", "RaidStatus"]?.string)
    }
}
