internal import HealthModel

/// Collects what the attributes of one drive mean together.
struct SMARTQuantities {
    private let family: DriveFamily
    private let inDatabase: Bool
    private let standardUsed: Bool
    private(set) var notes: [String] = []
    private var byName: [QuantityName: Quantity] = [:]
    private var prefailFailing = 0
    private var oldAgeFailing = 0
    private var margin: Int?
    private var sawAttributes = false
    /// Of a Kingston drive: how often its blocks were erased, on average.
    private var eraseCycles: Double?
    /// Names of attributes that count something, and whose raw value is no count.
    private(set) var unreadable: [String] = []
    /// The drive gives a temperature that no drive has.
    private(set) var hasAbsurdTemperature = false

    /// - Parameters:
    ///   - inDatabase: attribute names are the vendor's, from smartctl's database.
    ///   - percentageUsed: the drive's standardised endurance indicator, where it gives one.
    init(family: DriveFamily, inDatabase: Bool, percentageUsed: Double?) {
        self.family = family
        self.inDatabase = inDatabase
        standardUsed = percentageUsed != nil
        if let percentageUsed, (0...255).contains(percentageUsed) { put(.enduranceUsed, percentageUsed, .percent) }
    }

    mutating func put(
        _ name: QuantityName, _ value: Double, _ unit: QuantityUnit, kind: Quantity.Kind = .gauge,
        limits: QuantityLimits? = nil
    ) {
        byName[name] = Quantity(name, value, unit, kind: kind, limits: limits)
    }

    mutating func add(_ attribute: SMARTAttribute) {
        sawAttributes = true
        compareWithThreshold(attribute)
        if family == .kingstonSSD, attribute.id == 244 {
            eraseCycles = attribute.rawValue.count(.low32).map { Double($0) }
        }
        guard let row = SMARTAttributeTable.row(attribute, family, inDatabase: inDatabase) else { return }
        switch row.meaning {
        case .ignored: break
        case .count(.reportedUncorrectable) where isErrorRate(attribute): break
        case .count(let name):
            // Two attributes may tell the same (170 and 232, 175 and 181): the worse one counts.
            guard let count = attribute.rawValue.count(row.packing), !attribute.rawValue.isAllOnes else {
                unreadable.append("\(attribute.id) \(attribute.name ?? name.rawValue)")
                return
            }
            raise(Quantity(name, Double(count), .count, kind: .counter))
        case .temperature: addTemperature(attribute, row)
        case .hours(let perHour):
            guard let count = attribute.rawValue.count(row.packing) else { return }
            let hours = attribute.rawValue.text == nil ? Double(count) / perHour : Double(count)
            // Beyond a hundred years it is packed in a way that we do not know.
            if hours < 876_000 { put(.powerOnHours, hours.rounded(.down), .hours, kind: .counter) }
        case .enduranceLeft: addEndurance(attribute.normalizedValue.map { 100 - Double(min($0, 100)) })
        case .enduranceUsed: addEndurance(countedUp(attribute))
        case .enduranceLeftRaw: addEndurance(percent(attribute).map { 100 - min($0, 100) })
        case .enduranceUsedRaw: addEndurance(percent(attribute))
        case .spareLeft: addSpare(attribute)
        case .helium:
            guard let value = attribute.normalizedValue else { return }
            let limit = attribute.threshold.map { QuantityLimits(lowerCritical: Double($0)) }
            put(.helium, Double(value), .none, limits: limit)
        }
    }

    /// Substitutes for attribute 187; call it after the attributes. Healthy SandForce drives count hundreds here.
    mutating func add(uncorrectableStatistic count: Double) {
        guard byName[.reportedUncorrectable] == nil, family != .sandForceSSD, (0..<4_294_967_295).contains(count)
        else { return }
        put(.reportedUncorrectable, count, .count, kind: .counter)
    }

    /// SandForce controllers, also sold as Intel 330 and 520, may keep a rate in 187: a scale that ends at 120 instead of
    /// 100, a pre-fail threshold of 50, and the sectors read as the raw value. The threshold still applies.
    private func isErrorRate(_ attribute: SMARTAttribute) -> Bool {
        guard !family.isDisk else { return false }
        if let value = attribute.normalizedValue, (101...120).contains(value) { return true }
        return [.intelSSD, .sandForceSSD].contains(family) && attribute.isPrefail && attribute.threshold == 50
    }

    /// In order of name, so that the same drive always gives the same measurement.
    var list: [Quantity] {
        var all = byName
        // Some of Kingston's firmware counts "life left" up. No flash is used up after fewer than 300 cycles.
        if !standardUsed, let eraseCycles, let used: Double = all[.enduranceUsed]?.value, eraseCycles < used * 3 {
            all[.enduranceUsed] = Quantity(.enduranceUsed, min(used, 100 - used), .percent)
        }
        if sawAttributes {
            all[.prefailBelowThreshold] = Quantity(.prefailBelowThreshold, Double(prefailFailing), .count)
            all[.oldAgeBelowThreshold] = Quantity(.oldAgeBelowThreshold, Double(oldAgeFailing), .count)
            if let margin { all[.prefailMargin] = Quantity(.prefailMargin, Double(margin), .none) }
        }
        return all.values.sorted { $0.name.rawValue < $1.name.rawValue }
    }

    private mutating func raise(_ quantity: Quantity) {
        if let known = byName[quantity.name], known.value >= quantity.value { return }
        byName[quantity.name] = quantity
    }

    private mutating func compareWithThreshold(_ attribute: SMARTAttribute) {
        if attribute.failsNow {
            if attribute.isPrefail { prefailFailing += 1 } else { oldAgeFailing += 1 }
            let kind = attribute.isPrefail ? "pre-fail" : "old-age"
            let value = attribute.normalizedValue.map { "\($0)" } ?? "not given"
            let threshold = attribute.threshold.map { "\($0)" } ?? "not given"
            notes.append(
                "\(kind) attribute \(attribute.id) \(attribute.name ?? "") is \(value), at or below its threshold \(threshold)"
            )
        }
        guard attribute.isPrefail, let value = attribute.normalizedValue, let threshold = attribute.threshold,
            threshold > 0
        else { return }
        margin = min(margin ?? .max, Int(value) - Int(threshold))
    }

    private mutating func addTemperature(_ attribute: SMARTAttribute, _ row: SMARTAttributeTable.Row) {
        // 194 is the drive, 190 the air around it, which some vendors pack in other ways.
        let isDrives = attribute.id == 194
        guard let celsius = attribute.rawValue.celsius(row.packing) else {
            hasAbsurdTemperature = hasAbsurdTemperature || isDrives
            return
        }
        if !isDrives, byName[.temperature] != nil { return }
        put(.temperature, celsius, .celsius)
    }

    /// The standardised indicator and the vendor's own are both believed where the vendor's scale is certain (the worse
    /// counts); where firmware differs within a vendor the standardised one decides.
    private mutating func addEndurance(_ used: Double?) {
        guard let used else { return }
        if standardUsed, ![.samsungSSD, .intelSSD, .micronSSD, .sandForceSSD].contains(family) { return }
        raise(Quantity(.enduranceUsed, used, .percent))
    }

    /// Some firmware leaves the normalised value at 100 for life. The raw value is three words of percent and hundredths then as
    /// well, of which the worst counts.
    private func countedUp(_ attribute: SMARTAttribute) -> Double? {
        guard attribute.normalizedValue == 100 else { return attribute.normalizedValue.map { Double($0) } }
        return attribute.rawValue.count(.whole).map { Double(max($0 >> 8 & 0xFF, $0 >> 24 & 0xFF, $0 >> 40 & 0xFF)) }
    }

    /// A raw percentage; what is beyond a byte is packed otherwise.
    private func percent(_ attribute: SMARTAttribute) -> Double? {
        attribute.rawValue.count(.whole).flatMap { $0 <= 255 ? Double($0) : nil }
    }

    private mutating func addSpare(_ attribute: SMARTAttribute) {
        guard let value = attribute.normalizedValue, value <= 100 else { return }
        if let known = byName[.spareLeft], known.value <= Double(value) { return }
        let limit = attribute.threshold.flatMap { $0 > 0 ? QuantityLimits(lowerCritical: Double($0)) : nil }
        put(.spareLeft, Double(value), .percent, limits: limit)
    }
}
