internal import HealthModel

extension Assessor {
    /// What the measurements make, after it was asked who needs the component, and with each fault's points taken once.
    func measuredFindings(at now: MonotonicInstant, fresh: Set<String>) -> [JudgedFinding] {
        guard !measured.values.allSatisfy({ isQuiet($0, at: now) }) else { return [] }
        let raw = measured.sorted { $0.key < $1.key }.flatMap { probe, sense in
            rawFindings(of: sense, probe: probe, fresh: fresh.contains(probe), at: now)
                .filter { !RAIDRules.isResolved($0.finding, freshProbes: fresh) }
        }
        guard !raw.isEmpty else { return [] }
        return onceOnly(weighed(overrides.applied(to: merged(raw)), fresh: fresh, at: now))
    }

    /// Whether `rawFindings` has nothing to say of it.
    private func isQuiet(_ sense: MeasuredSense, at now: MonotonicInstant) -> Bool {
        sense.refused == 0 && sense.overdue(at: now, limit: configuration.longestTimeToLive) == 0
            && sense.records.allSatisfy {
                $0.missed == 0 && $0.tracks.tracks.isEmpty && $0.trends.isQuiet && $0.former?.fault == nil
            }
    }

    private func rawFindings(
        of sense: MeasuredSense, probe: String, fresh: Bool, at now: MonotonicInstant
    ) -> [JudgedFinding] {
        let bound = configuration.longestTimeToLive
        let limit =
            fresh
            ? bound
            : senses[probe]?.readingLimit(
                at: now, sweepLimit: bound, timeToLive: configuration.readingTimeToLive) ?? bound
        var all: [JudgedFinding] = []
        for record in sense.records {
            let count = all.count
            if !record.tracks.tracks.isEmpty { all += findings(of: record.tracks, limit: limit) }
            all += findings(of: record.trends, component: record.component, subject: nil, at: now)
            if let finding = absence(of: record, probe: probe, fresh: fresh, at: now) {
                all.append(JudgedFinding(finding: finding, lastRead: record.seenAt, limit: max(limit, bound)))
            }
            for index in count..<all.count {
                all[index].thing = record.serial ?? "\(record.component.kind.rawValue)/\(record.component.id)"
                all[index].key = ComponentKey(record.component)
            }
        }
        if probe == KnownDrive.probe, let finding = sense.noDriveRead {
            all.append(JudgedFinding(finding: finding, lastRead: senses[probe]?.newest, limit: limit))
        }
        if sense.refused > 0, let newest = senses[probe]?.newest {
            let finding = Finding(
                rule: ReadRules.tooMany, component: Component(kind: .other, id: probe, name: "\(probe) probe"),
                confidence: .confirmed, firstSeen: newest, lastSeen: newest,
                evidence: ["the \(probe) probe reports more than \(MeasuredSense.limit) components"])
            all.append(JudgedFinding(finding: finding, lastRead: newest, limit: limit))
        }
        return all
    }

    /// Gone between sweeps, not read since a fault, or left out of the reports for too long.
    private func absence(
        of record: MeasurementRecord, probe: String, fresh: Bool, at now: MonotonicInstant
    ) -> Finding? {
        if record.missed > 0, let since = record.missedSince {
            let isSure = record.missed >= configuration.confirmReadings || record.former?.fault != nil
            return Finding(
                rule: ReadRules.vanishedRule(for: record.component.kind).allowed(to: probe),
                component: record.component,
                confidence: isSure ? .confirmed : .suspected,
                firstSeen: since, lastSeen: record.seenAt,
                evidence: ["\(record.component.name) is not among what the last \(record.missed) sweeps found"])
        }
        if let finding = record.unreadFault { return finding }
        let limit = configuration.longestTimeToLive
        guard fresh, record.isOverdue(at: now, limit: limit) else { return nil }
        let seconds = record.seenAt.age(at: now).wholeMilliseconds / 1000
        return Finding(
            rule: ReadRules.overdue, component: record.component, confidence: .confirmed,
            firstSeen: record.seenAt.advanced(by: limit), lastSeen: record.seenAt,
            evidence: ["\(record.component.name) was last looked at \(seconds) seconds ago"])
    }

    /// Two probes may find the same of the same component: one finding, with both their words.
    private func merged(_ raw: [JudgedFinding]) -> [JudgedFinding] {
        var places: [String: Int] = [:]
        var merged: [JudgedFinding] = []
        for judgement in raw {
            guard let place = places[judgement.finding.id] else {
                places[judgement.finding.id] = merged.count
                merged.append(judgement)
                continue
            }
            let (known, other) = (merged[place], judgement)
            var better =
                known.finding.confidence == .suspected && other.finding.confidence == .confirmed ? other : known
            better.finding.firstSeen = min(known.finding.firstSeen, other.finding.firstSeen)
            better.finding.lastSeen = max(known.finding.lastSeen, other.finding.lastSeen)
            if other.finding.isReceding != known.finding.isReceding { better.finding.isReceding = nil }
            let words = known.finding.evidence + other.finding.evidence
            better.finding.evidence = words.indices.filter { words.firstIndex(of: words[$0]) == $0 }.map { words[$0] }
            merged[place] = better
        }
        return merged
    }

    /// Lowers what nothing needs, or what the rest of its group makes up for.
    private func weighed(_ raw: [JudgedFinding], fresh: Set<String>, at now: MonotonicInstant) -> [JudgedFinding] {
        let uses = freshUses(fresh, at: now)
        var failing: [ComponentKey: Bool] = [:]
        let confirmed = Set(
            raw.filter { $0.finding.confidence == .confirmed && $0.finding.severity >= .degraded }.compactMap(\.key))
        let serious = Set(
            raw.filter { $0.finding.confidence == .confirmed && $0.finding.severity >= .failing }.compactMap(\.key))
        for (key, record) in confirmed.flatMap({ key in
            measured.values.compactMap { $0.record(of: key) }.map { (key, $0) }
        }) {
            // Out of work and found so, or at work and failing.
            guard serious.contains(key) || record.isDown else { continue }
            failing[key] = failing[key] == true || record.isDown
        }
        let gone = Set(
            measured.values.flatMap { $0.records.filter { $0.missed > 0 } }.map { ComponentKey($0.component) })
        let need = DeviceNeed(
            uses: uses, failing: failing, mounts: paths.map { MountNeed($0, configuration) }, gone: gone)
        return raw.map { judgement in
            guard let key = judgement.key, judgement.finding.consequence != .corruptsData else { return judgement }
            var judgement = judgement
            if let (isSpared, words) = isSpared(key, failing: Set(failing.keys)) {
                if isSpared { judgement.finding.lower(to: .degraded, because: words) }
                return judgement
            }
            switch need.need(of: key) {
            case .unknown:
                // Most servers have ports that nobody misses; a bond is there because somebody does.
                if key.kind == ComponentKind.nic.rawValue, judgement.finding.rule != LinkRules.bondDown {
                    judgement.finding.lower(
                        to: .degraded, because: "what it carries is not known; nic.service and nic.replication say it")
                }
            case .unused:
                judgement.finding.lower(to: .advisory, because: "nothing that is known to be used rests on it")
            case .idle(let words): judgement.finding.lower(to: .advisory, because: words)
            case .spare(let words): judgement.finding.lower(to: .degraded, because: words)
            case .needed(let words):
                if judgement.finding.rule == LinkRules.carrierLost, isOnlyLinkOfAService(key, uses) {
                    judgement.finding.raise(to: .failing)
                }
                if judgement.finding.severity >= .failing { judgement.finding.evidence.append(words) }
            }
            // A cable that is put in anew, or a switch that starts: until then it is a doubt, which the peer is told, so that
            // of two nodes at one switch none moves onto the other. What `explain` supposes lies ahead, and lasts.
            let (rule, since) = (judgement.finding.rule, judgement.finding.firstSeen)
            if rule == LinkRules.carrierLost || rule == LinkRules.bondDown, judgement.finding.severity >= .failing,
                since <= now, since.age(at: now) < Self.carrierPatience
            {
                judgement.finding.confidence = .suspected
                judgement.finding.penalty = 0
            }
            return judgement
        }
    }

    private static let carrierPatience = Duration.seconds(30)

    /// The part works and reaches nobody, and no other link with a carrier has the same role: the service is gone for its clients.
    private func isOnlyLinkOfAService(_ key: ComponentKey, _ uses: [ComponentKey: DeviceUse]) -> Bool {
        func services(_ use: DeviceUse?) -> Set<String> {
            Set((use?.carries ?? []).filter { $0.kind == .service }.map(\.name))
        }
        // Of a member its bond speaks, which may have lost the other one only now.
        guard uses[key]?.carries.contains(where: { $0.kind == .bond && $0.name != key.id }) != true else {
            return false
        }
        // A bridge keeps its carrier for as long as one guest is in it, and so does a VLAN on that.
        let above = Set((uses[key]?.carries ?? []).filter { $0.kind == .bridge || $0.kind == .vlan }.map(\.name))
        let others = uses.filter { other, _ in
            other != key && !above.contains(other.id)
                && measured.values.contains { sense in
                    sense.record(of: other).map { !$0.isDown && !$0.isShut && $0.missed == 0 } ?? false
                }
        }
        let kept = others.values.reduce(into: Set<String>()) { $0.formUnion(services($1)) }
        return !services(uses[key]).isSubset(of: kept)
    }

    /// What is still known of who needs what; by the first probe in order of name that says so.
    private func freshUses(_ fresh: Set<String>, at now: MonotonicInstant) -> [ComponentKey: DeviceUse] {
        var uses: [ComponentKey: DeviceUse] = [:]
        for (probe, sense) in measured.sorted(by: { $0.key < $1.key }) where fresh.contains(probe) {
            for (key, known) in sense.uses where known.at.age(at: now) <= configuration.longestTimeToLive {
                uses[key, default: DeviceUse(component: known.use.component, carries: [])].carries += known.use.carries
                if let networks = known.use.networks { uses[key]?.networks = networks }
            }
        }
        return withServices(uses)
    }

    /// One fault, seen by several rules, readers or through its array, takes points once: where it is worst.
    private func onceOnly(_ judged: [JudgedFinding]) -> [JudgedFinding] {
        var worst: [String: (penalty: Int, id: String)] = [:]
        for judgement in judged where judgement.finding.penalty > 0 {
            guard let thing = judgement.thing else { continue }
            let (penalty, id) = (judgement.finding.penalty, judgement.finding.id)
            if let known = worst[thing], (known.penalty, id) >= (penalty, known.id) { continue }
            worst[thing] = (penalty, id)
        }
        let legs = judged.filter { $0.finding.penalty > 0 && $0.key != nil }
        let carried = measured.values.flatMap { $0.uses }.filter { key, _ in legs.contains { $0.key == key } }
        var left = worst.mapValues(\.penalty)
        var result = judged
        for index in judged.indices.sorted(by: { judged[$0].finding.id < judged[$1].finding.id }) {
            let finding = judged[index].finding
            guard finding.penalty > 0, let thing = judged[index].thing else { continue }
            guard worst[thing]?.id == finding.id else {
                result[index].finding.penalty = 0
                continue
            }
            // An array or bond that is short of the very part that is failing is let off what that part has taken. Each
            // point once, or one more finding would make the score better.
            let names = [finding.component.name, finding.component.id]
            let members = carried.filter { key, known in
                key != judged[index].key
                    && known.use.carries.contains { $0.redundancy != nil && names.contains($0.name) }
            }
            let own = legs.filter { leg in members.contains { $0.key == leg.key } }
            for leg in own.compactMap(\.thing).sorted() where leg != thing {
                let points = min(result[index].finding.penalty, left[leg, default: 0])
                result[index].finding.penalty -= points
                left[leg, default: 0] -= points
            }
        }
        return result
    }
}

extension Finding {
    fileprivate mutating func raise(to limit: Severity) {
        guard severity < limit else { return }
        severity = limit
        if penalty > 0 { penalty = ScoreTable.penalty(limit, scope, consequence) }
    }

    /// Lowers the severity, if it is higher; a part that can be spared stops nothing.
    fileprivate mutating func lower(to limit: Severity, because words: String) {
        guard severity > limit else { return }
        severity = limit
        consequence = .none
        if penalty > 0 { penalty = ScoreTable.penalty(limit, scope) }
        evidence.append(words)
    }
}
