internal import HealthModel

/// Redis replaces a former primary's data without asking, as soon as it starts.
package enum OverwrittenCopies {
    package static func warnings(about name: String, in cib: CIBReading) -> [String] {
        SuccessionRecord.all(in: cib).compactMap { record in
            guard record.kind?.overwritesAtStart == true,
                let absence: Succession.Absence = record.succession.absences[name],
                [.primary, .overridden].contains(absence.role),
                let primary: String = record.succession.lastPrimary
            else { return nil }
            return "\(name) was the primary of \(record.resource), and may hold writes that \(primary) lacks: "
                + (absence.role == .overridden
                    ? "all since about \(CivilDate.text(absence.since)) UTC"
                    : "its last ones, which WAIT had not confirmed")
                + ". Redis overwrites them when it starts. To copy its files first, run crm_standby -N \(name) -v on before it boots."
        }
    }
}
