internal import HealthModel

/// The preferences that steered a drain. The undrain removes them, as an agent in shadow mode never would.
enum DrainPreferences {
    /// False also where they may stem from an evacuation, and must stay until the node has recovered.
    static func exist(on node: String, in cib: CIBReading) -> Bool {
        guard cib.hasSeveralPeers, cib.permanentAttributes(of: node)[StandbyMark.attributeName] != nil else {
            return false
        }
        let constraints: PreferenceConstraints = PreferenceConstraints(cib)
        return constraints.views.contains { $0.from == node } && !constraints.isEvacuated(node)
    }

    static func removed(from node: String, in cib: CIBReading) -> XMLTree {
        PreferenceConstraints(cib).replacing(node, with: [])
    }

    /// - Returns: a sentence if that fails.
    static func remove(from node: String, runner: any CommandRunner) async -> String? {
        do {
            let cib: CIBReading = try CIBReading(try await runner.document(CIBReading.command))
            let patch: CIBPatch = CIBPatch(from: cib.stored, to: removed(from: node, in: cib))
            if !patch.isEmpty { try await patch.apply(with: runner) }
            return nil
        } catch {
            return "Its constraints \(PreferenceView.idPrefix)\(node)-* remain: \(error.message)"
        }
    }
}
