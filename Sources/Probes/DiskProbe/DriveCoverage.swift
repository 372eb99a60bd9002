internal import HealthModel

/// Marks disks whose health no probe can see, so that they do not pass as healthy.
enum DriveCoverage {
    /// Boot mirrors that appear as one plain AHCI or NVMe drive, by part of their model name.
    private static let bootMirrors: [String] = ["dellboss", "dell boss", "ns204i", "m.2 vd", "marvell raid"]

    /// - Parameter volumes: kernel names of the disks that are reported with their RAID controller.
    static func marked(_ measurement: Measurement, of drive: FoundDrive, volumes: Set<String>) -> Measurement {
        // Virtual disks have no hardware health to read.
        if case .nothing = drive.access { return measurement }
        guard volumes.isDisjoint(with: drive.blockNames) else { return measurement }
        var result: Measurement = measurement
        let model: String = measurement.identity["model"]?.lowercased() ?? ""
        if bootMirrors.contains(where: { model.contains($0) }) {
            result.states = (result.states + [.volumesUnmonitored]).sorted()
        } else if measurement.condition == .unsupported, measurement.states.isEmpty {
            result.states = [.healthUnmonitored]
        }
        return result
    }
}
