internal import HealthModel

typealias Severity = Finding.Severity

/// All rows of all tables, in one fixed order.
enum RuleBook {
    static let rows: [Rule] =
        TemperatureRules.rows + TemperatureRules.inletRows + FanRules.rows + VoltageRules.rows + PowerSupplyRules.rows
        + PowerSupplyRules.insideRows + TemperatureRules.driveRows
        + MemoryRules.rows + MemoryRules.derivedRows + DriveSlotRules.rows + ProcessorRules.rows
        + ProcessorRules.interruptRows
        + RedundancyRules.rows + RedundancyRules.derivedRows + BMCRules.rows + BMCRules.derivedRows
        + TrendRules.derivedRows + ReadRules.derivedRows
        + PlatformRules.rows + SensorRules.derivedRows + RequestRules.all + [LinkRules.closedByDriver]

    private static let byID: [String: Rule] = Dictionary(rows.map { ($0.id, $0) }) { first, _ in first }

    static func rule(_ id: String) -> Rule? { byID[id] }

    private static let thresholds: [SensorSubject: [(level: ThresholdLevel, rule: Rule)]] = {
        var table: [SensorSubject: [(level: ThresholdLevel, rule: Rule)]] = [:]
        for rule in rows {
            guard case .threshold(let subject, let level) = rule.trigger else { continue }
            table[subject, default: []].append((level, rule))
        }
        return table
    }()

    private static let events: [EventPlace: [(offset: Int, rule: Rule)]] = {
        var table: [EventPlace: [(offset: Int, rule: Rule)]] = [:]
        for rule in rows {
            guard case .event(let types, let eventType, let offset) = rule.trigger else { continue }
            for type in Set(types) {
                table[EventPlace(type: type, eventType: eventType), default: []].append((offset, rule))
            }
        }
        return table
    }()

    private static let interpretations = rows.filter { if case .interpretation = $0.trigger { true } else { false } }

    private struct EventPlace: Hashable {
        let type: SensorType
        let eventType: EventType
    }

    /// The threshold rows of one subject.
    static func thresholdRules(for subject: SensorSubject) -> [(level: ThresholdLevel, rule: Rule)] {
        thresholds[subject] ?? []
    }

    /// The rows of one discrete sensor: event offset and rule.
    static func eventRules(for type: SensorType, _ eventType: EventType) -> [(offset: Int, rule: Rule)] {
        events[EventPlace(type: type, eventType: eventType)] ?? []
    }

    static func presenceRule(for type: SensorType) -> Rule? {
        rows.first { rule in
            guard case .presenceLost(type) = rule.trigger else { return false }
            return true
        }
    }

    static func interpretationRule(known: Bool, _ state: SensorState) -> Rule? {
        interpretations.first { rule in
            guard case .interpretation(known, state) = rule.trigger else { return false }
            return true
        }
    }

    /// The row that a SEL entry asserts; nil for what is no news (presence, the way back, types that no rule knows).
    static func rule(for entry: SELEntry, subject: SensorSubject?) -> Rule? {
        guard let offset = entry.eventOffset, let code = entry.eventTypeCode, let eventType = EventType(rawValue: code)
        else { return nil }
        if eventType == .threshold {
            guard let subject else { return nil }
            if entry.component.kind == .temperature, offset < 6, SensorName.isMargin(entry.component.name) {
                return thresholdRules(for: subject)
                    .first { ThermalMargin.falling.threshold(for: $0.level)?.outwardOffset == offset }?.rule
            }
            return thresholdRules(for: subject).first { $0.level.outwardOffset == offset }?.rule
        }
        if eventType == .sensorSpecific, let rule = PlatformRules.postError(entry) { return rule }
        guard let typeCode = entry.sensorTypeCode, let type = SensorType(rawValue: typeCode) else { return nil }
        // Dell logs an uncorrectable machine check as a transition to non-recoverable of "CPU Machine Chk".
        if type == .processor, eventType == .severity, [3, 6].contains(offset) {
            return rule("processor.machine-check")
        }
        if type == .memory, eventType == .severity,
            let rule: Rule = MemoryRules.errorRate(offset: offset, of: entry.component.name, entry.sensorNumber)
        {
            return rule
        }
        return eventRules(for: type, eventType).first { $0.offset == offset }?.rule
            ?? assertedState(type, eventType, offset: offset, name: entry.component.name)
    }

    /// A sensor of a generic event type ends its faults by asserting its first state, such as "transition to OK".
    static func rules(endedBy entry: SELEntry) -> [Rule] {
        guard entry.eventOffset == 0, entry.direction != .deassertion,
            let eventType: EventType = entry.eventTypeCode.flatMap(EventType.init), eventType.startsWithGoodState,
            let type: SensorType = entry.sensorTypeCode.flatMap(SensorType.init)
        else { return [] }
        return eventRules(for: type, eventType).map(\.rule).filter { !$0.logSuffices }
    }

    /// "State asserted" (IPMI 2.0 table 42-2, event type 03h) says only that a state holds, and the sensor's name which: of a
    /// processor's "CATERR" or "IERR" it is that of the internal error.
    static func assertedState(_ type: SensorType, _ eventType: EventType, offset: Int, name: String) -> Rule? {
        guard type == .processor, eventType == .state, offset == 1 else { return nil }
        let name = name.lowercased()
        guard ["caterr", "cat err", "ierr"].contains(where: { name.contains(substring: $0) }) else { return nil }
        return rule("processor.internal-error")
    }
}
