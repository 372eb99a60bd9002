internal import HealthModel

/// A processor's temperature is read twice: by the BMC, and by the kernel from the processor itself. Where the BMC calls
/// critical what the kernel finds cool, one of them is wrong: worth a look, and no move. In any doubt the BMC's word stands.
enum SecondSource {
    /// Our own reader of hwmon; an extension contradicts nothing.
    static let probe = "sensors"
    /// Celsius below the BMC's critical threshold. More than the largest offset between a package's control temperature and
    /// its die in the table of Linux drivers/hwmon/k10temp.c (27).
    static let distance = 30.0
    /// Celsius. A running processor that reads less has a sensor or a driver that is wrong.
    static let coldest = 10.0

    /// For so long a reading from before the finding counts: hwmon is read every 30 s at rest, and a BMC's word is confirmed sooner.
    static let patience = Duration.seconds(35)

    /// "CPU Temp", "CPU1_TEMP", "02-CPU 1". One word more ("CPU1 VR Temp", "CPU Margin") may be another thing.
    static func isDie(_ component: Component) -> Bool {
        guard component.kind == .temperature else { return false }
        let fillers: Set<Substring> = ["temp", "temperature", "die", "package", "pkg"]
        let words = component.name.lowercased().split { !$0.isLetter }.filter { !fillers.contains($0) }
        return words == ["cpu"] || words == ["proc"] || words == ["processor"]
    }

    /// The most celsius that contradict this reading; nil if nothing does.
    static func ceiling(for reading: SensorReading) -> Double? {
        guard reading.unit == .celsius, isDie(reading.component) else { return nil }
        let limits = BelievableThresholds(reading.thresholds, unit: .celsius, isMargin: false)
        return limits[.upperCritical].map { $0 - distance }
    }

    /// "coretemp-isa-0000" for a temperature inside a processor; nil for everything else.
    static func chip(of component: Component) -> Substring? {
        guard component.kind == .temperature, component.id.hasPrefix("coretemp-") || component.id.hasPrefix("k10temp-")
        else { return nil }
        return component.id.prefix { $0 != "/" }
    }

    /// Of both drivers temp1 is the package as a whole (Documentation/hwmon/coretemp.rst, k10temp.rst).
    static func isPackage(_ component: Component) -> Bool { component.id.hasSuffix("/temp1") }

    /// The finding of a BMC's sensor, only degraded if the processors contradict it. That takes as many points as the
    /// warning which it hides.
    static func weigh(
        _ judged: JudgedFinding, of record: SensorRecord, _ sensors: SensorTracker, _ measurements: MeasurementTracker,
        _ freshness: ProbeFreshness
    ) -> JudgedFinding {
        let finding = judged.finding
        let began = record.tracks.tracks.map(\.firstSeen).min() ?? finding.firstSeen
        // What is about to stop waits for nobody, unless the sensor was contradicted at a lower level already.
        let waits = finding.consequence == .none && finding.firstSeen.age(at: freshness.now) < patience
        let since = waits ? began.advanced(by: .zero - patience) : began
        guard finding.severity == .failing, !finding.latched, finding.consequence != .corruptsData,
            record.subject == .temperature, record.tracks[finding.rule]?.rule.family == "temperature.high",
            let ceiling = record.contradictedUpTo,
            let hottest = hottestProcessor(since: since, sensors, measurements, freshness), hottest.celsius <= ceiling
        else { return judged }
        var judged = judged
        judged.finding.lower(
            to: .degraded,
            because: "hwmon contradicts it: \(hottest.name) reads \(Evidence.value(hottest.celsius, .celsius)), "
                + "and no processor reads more")
        judged.finding.advice = "Compare the BMC's reading with the processor's own; one of them is wrong."
        return judged
    }

    /// nil unless every processor is known to be well: nothing tells which of them a BMC's sensor means.
    private static func hottestProcessor(
        since: MonotonicInstant, _ sensors: SensorTracker, _ measurements: MeasurementTracker,
        _ freshness: ProbeFreshness
    ) -> (name: String, celsius: Double)? {
        let limit = freshness.readingLimit(of: probe)
        var chips: Set<Substring> = []
        var packages = 0
        var all: [(name: String, celsius: Double)] = []
        for record in measurements[probe].records {
            guard let chip = chip(of: record.component) else { continue }
            guard record.condition == .answered, record.missed == 0, record.tracks.tracks.isEmpty,
                let readAt = record.readAt, readAt >= since, readAt.age(at: freshness.now) <= limit,
                let celsius = record.quantities.first(where: { $0.name == .input && $0.unit == .celsius })?.value,
                celsius >= coldest
            else { return nil }
            chips.insert(chip)
            if isPackage(record.component) { packages += 1 }
            all.append((record.component.name, celsius))
        }
        guard packages > 0 else { return nil }
        let sockets = sensors.records.values.count { $0.readAt != nil && isDie($0.component) }
        guard packages == chips.count, packages >= sockets else { return nil }
        return all.max { ($0.celsius, $0.name) < ($1.celsius, $1.name) }
    }
}
