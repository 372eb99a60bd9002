internal import HealthModel

/// Finds the components that overrides name by serial number, or by entity and name.
struct OverrideAliases: Sendable {
    /// By probe: what FRU data and SMBIOS list.
    private var parts: [String: [Part]] = [:]

    mutating func received(_ report: ProbeReport) {
        if let listed: [Part] = report.parts, !ExtensionLimit.isExtension(report.probe) {
            parts[report.probe] = Array(listed.prefix(256))
        }
    }

    func resolve(_ entries: [HealthOverride], _ sensors: SensorTracker, _ measurements: MeasurementTracker)
        -> [HealthOverride]
    {
        entries.map { entry in
            guard let name: String = entry.component?.text.lowercased() else { return entry }
            let places: [String] = parts.values.joined().filter { $0.serial?.lowercased() == name }.compactMap(
                \.location)
            func isInSlot(_ component: Component, label: String? = nil) -> Bool {
                component.kind == .memory && places.map(Part.slotName).contains(Part.slotName(label ?? component.name))
            }
            let sensed: [Component] = sensors.records.values.filter { record in
                record.entity.map { places.contains($0) || "\($0) \(record.component.name)".lowercased() == name }
                    == true
                    || isInSlot(record.component)
            }.map(\.component)
            let measured: [Component] = measurements.records.filter {
                $0.identity["serial"]?.lowercased() == name || isInSlot($0.component, label: $0.identity["label"])
            }.map(\.component)
            var resolved: HealthOverride = entry
            let keys: [String] = Set((sensed + measured).map(\.key)).sorted()
            resolved.aliases = keys.isEmpty ? nil : keys
            return resolved
        }
    }
}
