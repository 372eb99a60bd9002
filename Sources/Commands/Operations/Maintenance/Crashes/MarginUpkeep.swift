internal import Cluster
internal import HealthModel
internal import PowerControl

/// Lengthens a pair's turns after a real power-off that took longer than they allow for.
struct MarginUpkeep {
    /// The node that was powered off.
    let node: String
    let cluster: ClusterAccess

    /// - Returns: what was changed, as a sentence; nil for nothing.
    func widen() async -> String? {
        guard let time: Duration = TurnFiles.takePowerOffTime() else { return nil }
        let cause: String = "Its power-off took \((time.wholeMilliseconds + 999) / 1000) s, longer than expected"
        for _ in 0..<5 {
            do {
                let cib: CIBReading = try await cluster.read()
                guard let draft: CIBDraft = try Self.draft(for: cib, after: time, of: node) else { return nil }
                try await cluster.change(from: cib, to: draft.tree)
                return "\(cause), so the fencing delays were raised."
            } catch {
                // A resource agent may be changing the configuration too.
                try? await Task.sleep(for: .seconds(1))
            }
        }
        return
            "\(cause). Run forewarn test-fence \(node) --power-off \(node) after its repair, and then forewarn setup."
    }

    static func draft(for cib: CIBReading, after time: Duration, of node: String) throws -> CIBDraft? {
        let fencing: FencingConfiguration = FencingConfiguration(cib)
        guard let race = SplitRace(fencing), let turns = HeadStartRace(fencing, race), let chooser = turns.chooser,
            let device: ConfiguredDevice = turns.devices[node]
        else { return nil }
        let margin: Duration = HeadStartRace.margin(powerOffTime: time)
        guard margin > race.delay(for: chooser) else { return nil }
        var draft: CIBDraft = CIBDraft(cib)
        // Or the next setup would shorten the turns again.
        draft.apply(ClusterSetting(.meta(of: device.id), PowerOffTime.attributeName, "\(time.wholeMilliseconds)"))
        for setting in turns.settings(chooser: chooser, margin: margin) { draft.apply(setting) }
        for setting in TimeoutCheck(fencing: FencingConfiguration(try draft.reading())).settings {
            draft.apply(setting)
        }
        return draft
    }
}
