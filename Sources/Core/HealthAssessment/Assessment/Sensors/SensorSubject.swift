internal import HealthModel

/// What an analog sensor watches, as far as the rules tell parts apart.
enum SensorSubject: Sendable {
    case temperature
    /// Air that comes in from the room, which both nodes share.
    case inletTemperature
    case fan
    case voltage
    /// The cell that keeps the clock: a board runs on without it.
    case battery
    case current
    /// Temperature, voltage or current inside a power supply: one that fails of it is redundancy lost, as one that fails.
    case insideSupply

    /// A drive runs on where its board's sensor calls it hot, and has limits of its own, which its own sense reads.
    case drive

    /// nil for a component that no threshold rule knows.
    init?(component: Component, entity: String?) {
        let name = component.name
        if SensorSubject.isInsideSupply(component.kind, name: name, entity: entity) {
            self = .insideSupply
            return
        }
        switch component.kind {
        case .temperature where SensorSubject.isDrive(name: name, entity: entity): self = .drive
        case .temperature: self = SensorReading.isInlet(name: name, entity: entity) ? .inletTemperature : .temperature
        case .fan: self = .fan
        case .voltage: self = SensorSubject.isBattery(name: name, entity: entity) ? .battery : .voltage
        case .current: self = .current
        default: return nil
        }
    }

    /// "PSU1_TEMP", "PS2 Temperature", or by the entity. Some boards file their own rails under their supply's entity, so
    /// that a voltage needs a name that fits.
    private static func isInsideSupply(_ kind: ComponentKind, name: String, entity: String?) -> Bool {
        guard [.temperature, .voltage, .current, .fan].contains(kind), supply(name: name, entity: entity) != nil else {
            return false
        }
        guard kind == .voltage, supply(name: name, entity: nil) == nil else { return true }
        let name = name.lowercased()
        return ["volt", "vin", "vout", "input", "output"].contains { name.contains(substring: $0) }
    }

    /// "power supply 1" for what belongs to that one, by its name ("PSU1_TEMP", "PS1 Status", "41-P/S 1 Zone") before its
    /// entity, which some boards give to all supplies alike; nil for everything else.
    static func supply(name: String, entity: String?) -> String? {
        let name = name.lowercased()
        // By bytes first: it is asked of every reading, and few names have one of them.
        for word in ["psu", "p/s", "ps"] where name.contains(substring: word) {
            let letters = Array(name)
            for start in letters.indices where letters[start...].starts(with: word) {
                guard start == 0 || !letters[start - 1].isLetter else { continue }
                var rest = letters[(start + word.count)...]
                let isApart = rest.first.map { " _-".contains($0) } ?? false
                if isApart { rest = rest.dropFirst() }
                let number = rest.prefix(while: \.isNumber)
                // "PS_12V" is a rail.
                let isUnit = isApart && rest.dropFirst(number.count).first?.isLetter == true
                if !number.isEmpty, !isUnit { return "power supply \(String(number))" }
                if word != "ps" { return "power supply" }
            }
        }
        return entity.map { $0.lowercased() }.flatMap { $0.hasPrefix("power supply") ? $0 : nil }
    }

    /// "M2NVMeSSD Temp1", "HDD_TEMP_0", "04-HD Max".
    private static func isDrive(name: String, entity: String?) -> Bool {
        if entity?.lowercased().hasPrefix("disk") == true { return true }
        let name = name.lowercased()
        return ["nvme", "ssd", "hdd", "hd max"].contains { name.contains(substring: $0) }
    }

    /// "VBAT", "CMOS Battery", "P3V_BAT_SCALED", "SIOC1_RTC_BAT", "BAT".
    private static func isBattery(name: String, entity: String?) -> Bool {
        let name = name.lowercased()
        return name.contains(substring: "vbat") || name.contains(substring: "batt")
            || name.split(whereSeparator: { !$0.isLetter }).contains("bat")
            || entity?.lowercased().hasPrefix("battery") == true
    }
}

extension SensorReading {
    /// Some BMCs convert a stopped tachometer to a negative speed.
    var isStoppedFan: Bool { component.kind == .fan && value.map { $0 <= 0 } == true }

    var subject: SensorSubject? { SensorSubject(component: component, entity: entity) }

    /// What `eventBits` mean. Without the code the words tell, because each class has words of its own
    /// (libfreeipmi's tables for IPMI 2.0 table 42-2); nil where neither tells.
    var eventType: EventType? {
        if let eventTypeCode { return EventType(rawValue: eventTypeCode) }
        if value != nil || thresholds != nil { return .threshold }
        guard let word = eventWords.first?.lowercased() else { return nil }
        if word.contains(substring: "threshold") { return .threshold }
        if word.contains(substring: "redundan") { return .redundancy }
        if word.hasPrefix("transition to") || word == "monitor" || word == "informational" { return .severity }
        if word.hasPrefix("state ") { return .state }
        if word.hasPrefix("predictive failure ") { return .predictiveFailure }
        if word.hasPrefix("limit ") { return .limit }
        if word.hasPrefix("device ") && word.contains(substring: "/device ") { return .presence }
        return .sensorSpecific
    }
}
