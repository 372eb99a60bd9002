internal import HealthModel

/// One drive from day to day: the first reading of each day.
struct DriveDays: Equatable, Sendable {
    struct Entry: Equatable, Sendable {
        var sample: DriveSample
        // The history file stores these three; the predictor does not use them.
        var boot: UInt64
        var at: MonotonicInstant
        var restedAfter = false
    }

    /// The component it was reported as.
    var place: String
    /// In order of day.
    var entries: [Entry] = []

    /// What was filed before this day, within the predictor's window.
    func past(before day: Int) -> ArraySlice<Entry> {
        let end = entries.firstIndex { $0.sample.day >= day } ?? entries.endIndex
        let start = entries.firstIndex { $0.sample.day >= day - DrivePredictor.window } ?? end
        return entries[min(start, end)..<end]
    }

    /// Hours that fell by more than a day are another drive's.
    func isAnother(_ sample: DriveSample) -> Bool {
        guard let hours = sample[.powerOnHours], let known = entries.last(where: { $0.sample[.powerOnHours] != nil })
        else { return false }
        return hours + 24 < known.sample[.powerOnHours] ?? 0
    }

    mutating func file(_ entry: Entry) {
        let day = entry.sample.day
        // Days that a clock which has been put back since then had made up.
        entries.removeAll { $0.sample.day >= day || $0.sample.day < day - DrivePredictor.window }
        entries.append(entry)
    }
}
