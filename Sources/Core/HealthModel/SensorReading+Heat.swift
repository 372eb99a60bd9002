extension SensorReading {
    /// The temperatures that can end a server within a minute.
    package var isProcessorOrInletTemperature: Bool {
        guard component.kind == .temperature else { return false }
        let lowered: String = name.lowercased()
        return Self.isInlet(name: name, entity: entity) || entity?.lowercased().hasPrefix("processor") == true
            || ["cpu", "proc", "therm margin", "dts"].contains { lowered.contains(substring: $0) }
    }

    /// By the entity (IPMI 2.0 table 43-13: 37h and 40h air inlet, 27h external environment, 0Ch front panel), else by the
    /// name, unless the entity says that it is the inlet of a part. A sensor on the system board without such a name watches
    /// the board.
    package static func isInlet(name: String, entity: String?) -> Bool {
        let entity: String = entity?.lowercased() ?? ""
        if ["air inlet", "external environment", "front panel"].contains(where: entity.hasPrefix) { return true }
        let parts: [String] = ["power supply", "processor", "memory", "disk", "drive"]
        guard !parts.contains(where: { entity.hasPrefix($0) }) else { return false }
        let name: String = name.lowercased()
        return ["inlet", "ambient", "intake", "front panel"].contains { name.contains(substring: $0) }
    }
}
