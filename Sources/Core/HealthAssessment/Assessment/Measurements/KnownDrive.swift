internal import HealthModel

/// What is kept of a drive across a restart. It makes a node yellow at most: nothing moves by what an earlier process read.
struct KnownDrive: Codable, Equatable, Sendable {
    static let probe = "disk"
    /// So many, with so many bytes of each text, take a quarter of the decision state's room.
    static let limit = (count: 64, id: 96, name: 48, serial: 40)

    var id: String
    var name: String
    /// An id that comes from a slot or from the kernel's name may be another one after a boot.
    var serial: String?
    /// The rule of its worst confirmed finding above advisory.
    var fault: String?

    /// The drives that were read, but for those that went while nothing needed them; those with a fault first, then by id.
    /// One that is there counts whatever it carries: on a drained node that is nothing.
    static func all(in sense: MeasuredSense, _ paths: WorkloadPaths?, _ configuration: AssessorConfiguration)
        -> [KnownDrive]
    {
        let drives = sense.records.compactMap { record -> KnownDrive? in
            guard var drive = record.former ?? record.knownDrive else { return nil }
            guard record.missed > 0 else { return drive }
            if drive.fault == nil, record.missed >= configuration.confirmReadings {
                drive.fault = ReadRules.vanishedPart.id
            }
            let mounts = paths.map { MountNeed($0, configuration) }
            let need = DeviceNeed(uses: sense.uses.mapValues(\.use), failing: [:], mounts: mounts)
            switch need.need(of: ComponentKey(record.component)) {
            case .unused, .idle: return nil
            case .unknown, .spare, .needed: return drive
            }
        }
        func rank(_ drive: KnownDrive) -> (Int, String) { (drive.fault == nil ? 1 : 0, drive.id) }
        return Array(drives.sorted { rank($0) < rank($1) }.prefix(KnownDrive.limit.count))
    }

    /// After the first sweep: marks this drive as missing or unread unless it has answered.
    func recall(in sense: inout MeasuredSense, book: MeasurementBook, at instant: MonotonicInstant) {
        if let serial, sense.records.contains(where: { $0.knownDrive?.serial == serial }) { return }
        let component = Component(kind: .drive, id: id, name: name)
        let found = sense.record(of: ComponentKey(component))
        guard found?.readAt == nil, let slot = sense.slot(of: component, book: book, at: instant) else { return }
        sense.update(slot) { record in
            record.former = self
            if found == nil { record.wasMissed(at: instant) }
        }
    }
}

extension MeasurementRecord {
    fileprivate var knownDrive: KnownDrive? {
        guard component.kind == .drive, readAt != nil, component.id.utf8.count <= KnownDrive.limit.id else {
            return nil
        }
        let faults = tracks.tracks.filter { ($0.confirmed || $0.lapsed) && $0.rule.severity > .advisory }
        func cut(_ text: String, _ bytes: Int) -> String { String(decoding: text.utf8.prefix(bytes), as: UTF8.self) }
        return KnownDrive(
            id: component.id, name: cut(component.name, KnownDrive.limit.name),
            serial: serial.map { cut($0, KnownDrive.limit.serial) },
            fault: faults.max { $0.rule.severity < $1.rule.severity }?.rule.id)
    }

    /// Of a drive that is there, had a fault before the restart, and has not answered since.
    var unreadFault: Finding? {
        guard let fault = former?.fault else { return nil }
        return Finding(
            rule: ReadRules.unreadSinceFault, component: component, confidence: .confirmed, firstSeen: firstSeenAt,
            lastSeen: seenAt,
            evidence: ["\(component.name) had \(fault) before the daemon started, and has not been read since"])
    }

    /// That it refuses or talks nonsense, once that is confirmed.
    fileprivate var unreadable: FindingTrack? {
        tracks.tracks.first { $0.confirmed && [ReadRules.garbled, ReadRules.refused].contains($0.rule.id) }
    }
}

extension MeasuredSense {
    /// One unreadable drive among others is advisory. Of all of them, an array or a replica that answers would keep the
    /// sense fresh and the node green.
    var noDriveRead: Finding? {
        var unread: [FindingTrack] = []
        for record in records where record.missed == 0 {
            let isDrive = record.component.kind == .drive
            switch record.condition {
            case .refused where isDrive, .garbled where isDrive || record.component.kind == .storageController:
                if let track = record.unreadable {
                    unread.append(track)
                } else if record.readAt != nil {
                    return nil
                }
            case .answered where isDrive, .asleep where isDrive && record.readAt != nil: return nil
            default: break
            }
        }
        guard let since = unread.map(\.firstSeen).max(), let seen = unread.map(\.lastSeen).max() else { return nil }
        return Finding(
            rule: ReadRules.noDriveRead, component: Component(kind: .other, id: "drives", name: "all drives"),
            confidence: .confirmed, firstSeen: since, lastSeen: seen,
            evidence: ["no drive's health data can be read"])
    }
}
