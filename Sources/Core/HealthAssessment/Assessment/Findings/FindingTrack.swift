internal import HealthModel

/// One rule on one component over time: K of N until it is confirmed, then a run of clear readings until it ends.
struct FindingTrack: Sendable {
    let rule: Rule
    var component: Component
    private(set) var confirmed = false
    /// It was confirmed, and then nothing was read for so long that this is history: until it is confirmed again or was
    /// clear for long enough, nobody knows.
    private(set) var lapsed = false
    private(set) var firstSeen: MonotonicInstant
    /// The newest reading that was bad.
    private(set) var lastSeen: MonotonicInstant
    /// The newest reading that could be judged, bad or not: the age of what we know.
    private(set) var lastRead: MonotonicInstant
    private(set) var lastWasBad = true
    /// The newest reading was good by its margin, and the finding stands until a few more are.
    var isReceding: Bool { confirmed && lastWasClear }
    private var lastWasClear = false
    private(set) var evidence: String
    /// Newest last; true is bad.
    private var window: [Bool] = []
    private var clearStreak = 0
    /// The newest reading that was counted.
    private var lastCounted: MonotonicInstant?

    /// Starts with one bad reading.
    init(
        rule: Rule, component: Component, evidence: String, at instant: MonotonicInstant, patience: FindingPatience
    ) {
        self.rule = rule
        self.component = component
        self.evidence = evidence
        firstSeen = instant
        lastSeen = instant
        lastRead = instant
        wasBad(evidence, at: instant, patience: patience)
    }

    /// A fault that an earlier process confirmed.
    init(lapsed rule: Rule, component: Component, evidence: String, at instant: MonotonicInstant) {
        (self.rule, self.component, self.evidence) = (rule, component, evidence)
        (firstSeen, lastSeen, lastRead) = (instant, instant, instant)
        lapsed = true
    }

    /// A fault that an earlier process confirmed, and that the present reading does not end.
    init(holding rule: Rule, component: Component, evidence: String, at instant: MonotonicInstant) {
        self.init(lapsed: rule, component: component, evidence: evidence, at: instant)
        (confirmed, lapsed) = (true, false)
    }

    var id: String { FindingTrack.id(rule: rule, component: component) }
    /// Neither confirmed nor suspected any more.
    var isOver: Bool { !confirmed && !lapsed && !window.contains(true) }

    static func id(rule: Rule, component: Component) -> String {
        "\(rule.id)/\(component.kind.rawValue)/\(component.id)"
    }

    mutating func wasBad(_ evidence: String, at instant: MonotonicInstant, patience: FindingPatience) {
        push(true, at: instant, patience: patience)
        self.evidence = evidence
        lastSeen = instant
        clearStreak = 0
        lastWasBad = true
        lastWasClear = false
        guard window.count(where: { $0 }) >= patience.confirm else { return }
        confirmed = true
        lapsed = false
    }

    /// Inside the threshold, but not by its margin: no news for a suspicion, and no recovery. For what has lapsed it is one:
    /// there the margin has nothing to keep from coming and going.
    mutating func wasHolding(at instant: MonotonicInstant, patience: FindingPatience) {
        let counted = push(false, at: instant, patience: patience)
        lastWasBad = false
        lastWasClear = false
        if lapsed {
            recover(counted, patience)
        } else {
            clearStreak = 0
        }
    }

    mutating func wasClear(at instant: MonotonicInstant, patience: FindingPatience) {
        let counted = push(false, at: instant, patience: patience)
        lastWasBad = false
        lastWasClear = true
        recover(counted, patience)
    }

    mutating func wasGood(byMargin: Bool, at instant: MonotonicInstant, patience: FindingPatience) {
        if byMargin { wasClear(at: instant, patience: patience) } else { wasHolding(at: instant, patience: patience) }
    }

    private mutating func recover(_ counted: Bool, _ patience: FindingPatience) {
        guard confirmed || lapsed, counted else { return }
        clearStreak += 1
        guard clearStreak >= patience.recover else { return }
        confirmed = false
        lapsed = false
        window = []
    }

    /// A pass that could not judge the sensor: readings are no longer consecutive.
    mutating func wasUnreadable() { clearStreak = 0 }

    /// The component could be looked at, but not be judged (it sleeps, is silent, or is gone): what was confirmed of it
    /// stands, and that is as fresh as the look.
    mutating func stands(at instant: MonotonicInstant) {
        clearStreak = 0
        if confirmed || lapsed { lastRead = instant }
    }

    /// - Returns: false if the reading came too soon after the one before to be another one.
    @discardableResult
    private mutating func push(_ bad: Bool, at instant: MonotonicInstant, patience: FindingPatience) -> Bool {
        // Two glitches with a silence between them are two glitches, and what was true before it need not be true now.
        if lastRead.age(at: instant) > patience.gap {
            window = []
            if confirmed {
                clearStreak = 0
                lapsed = true
                confirmed = false
            }
        }
        lastRead = instant
        if let lastCounted, lastCounted.age(at: instant) < patience.spacing { return false }
        lastCounted = instant
        window.append(bad)
        if window.count > patience.window { window.removeFirst(window.count - patience.window) }
        return true
    }
}

/// The rules that hold, held, or are suspected to hold for one component as one probe sees it. Few, so an array.
struct TrackSet: Sendable {
    private(set) var tracks: [FindingTrack] = []

    subscript(ruleID: String) -> FindingTrack? { tracks.first { $0.rule.id == ruleID } }

    var hasFault: Bool { tracks.contains { $0.rule.severity > .advisory } }

    func confirms(_ rules: Set<String>) -> Bool { tracks.contains { $0.confirmed && rules.contains($0.rule.id) } }

    /// The IDs of this finding and of the others in its rule family.
    func family(of id: String) -> [String] {
        let family = tracks.first { $0.id == id }?.rule.family
        return tracks.filter { $0.rule.family == family }.map(\.id)
    }

    /// - Returns: the track as it is now.
    mutating func wasBad(
        _ rule: Rule, component: Component, evidence: String, at instant: MonotonicInstant, patience: FindingPatience
    ) -> FindingTrack {
        if let index = tracks.firstIndex(where: { $0.rule.id == rule.id }) {
            tracks[index].wasBad(evidence, at: instant, patience: patience)
            return tracks[index]
        }
        let track = FindingTrack(
            rule: rule, component: component, evidence: evidence, at: instant, patience: patience)
        tracks.append(track)
        return track
    }

    mutating func add(_ track: FindingTrack) {
        if self[track.rule.id] == nil { tracks.append(track) }
    }

    mutating func update(_ body: (inout FindingTrack) -> Void) {
        guard !tracks.isEmpty else { return }
        for index in tracks.indices { body(&tracks[index]) }
        tracks.removeAll(where: \.isOver)
    }

    mutating func remove(where condition: (FindingTrack) -> Bool) { tracks.removeAll(where: condition) }
}
