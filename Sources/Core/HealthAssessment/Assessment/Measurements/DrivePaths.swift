internal import HealthModel

/// How many paths each multipath drive should have. The kernel removes a failed path just as it does one that an operator
/// took out, so a missing path is a fault until it returns or is cleared.
struct DrivePaths: Sendable {
    static let rule: String = "drive.path-lost"
    /// The state file has a fixed size.
    private static let storedLimit: Int = 64

    private var expected: [String: Int]
    /// The drives that lack a path, and whether all their remaining paths work.
    private var incomplete: [String: Bool] = [:]

    init(_ memory: AssessorMemory) { expected = memory.paths ?? [:] }

    /// Drives that lack a path come first.
    func save(to memory: inout AssessorMemory) {
        guard !expected.isEmpty else { return }
        let ids: [String] = expected.keys.filter { $0.utf8.count <= KnownDrive.limit.id }
            .sorted { (incomplete[$0] == nil ? 1 : 0, $0) < (incomplete[$1] == nil ? 1 : 0, $1) }
        memory.paths = ids.prefix(Self.storedLimit).reduce(into: [:]) { $0[$1] = expected[$1] }
    }

    /// The probe reports the paths that exist now, and no count for a single one.
    mutating func read(_ measurement: inout Measurement) {
        guard measurement.component.kind == .drive, !measurement.says(.removed) else { return }
        let id: String = measurement.component.id
        let present: Int = measurement[.paths].flatMap(Int.init(exactly:)) ?? 1
        guard let count = expected[id], present < count else {
            (expected[id], incomplete[id]) = (present > 1 ? present : nil, nil)
            return
        }
        incomplete[id] = !measurement.says(.pathLost)
        let working: Double = measurement[.pathsWorking] ?? (measurement.condition == .silent ? 0 : 1)
        measurement.quantities.removeAll { $0.name == .paths || $0.name == .pathsWorking }
        measurement.quantities += [Quantity(.paths, Double(count), .count), Quantity(.pathsWorking, working, .count)]
        measurement.notes.append("It had \(count) paths and has \(present).")
        if working > 0 { measurement.states = Set(measurement.states + [.pathLost]).sorted() }
    }

    mutating func keep(where exists: (String) -> Bool) {
        expected = expected.filter { exists($0.key) }
        incomplete = incomplete.filter { exists($0.key) }
    }

    /// - Returns: the drives that now have no lost path.
    mutating func acceptRemovals(of isMeant: (String) -> Bool) -> [String] {
        let accepted: [String: Bool] = incomplete.filter { isMeant($0.key) }
        for id in accepted.keys { (expected[id], incomplete[id]) = (nil, nil) }
        return accepted.filter(\.value).map(\.key)
    }
}
