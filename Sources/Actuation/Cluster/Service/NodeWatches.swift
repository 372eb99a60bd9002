internal import HealthModel

/// What the actuator knows beside Pacemaker's answers. Completing a view writes nothing: only `keepUp` does, when the
/// daemon asks for it.
package actor NodeWatches {
    nonisolated let guests: GuestWatch?
    nonisolated let crashes: CrashWatch?
    nonisolated let outside: OutsideGuestWatch?
    nonisolated let services: RepairServices?
    nonisolated let hangs: HangWatch?
    private let records: RecordUpkeep?
    /// Until it has had its upkeep.
    private var latest: (view: ClusterView, cib: CIBReading)?

    /// Each may be left out, and then adds nothing.
    init(
        guests: GuestWatch? = nil, crashes: CrashWatch? = nil, outside: OutsideGuestWatch? = nil,
        services: RepairServices? = nil, records: RecordUpkeep? = nil, hangs: HangWatch? = nil
    ) {
        (self.guests, self.crashes, self.outside) = (guests, crashes, outside)
        (self.services, self.records, self.hangs) = (services, records, hangs)
    }

    /// Added to the CIB's revision, so that an idle daemon also notices what changes outside the CIB.
    var revisionSuffix: String {
        get async {
            let states: [String] = [
                await guests?.state, await outside?.state, await crashes?.state, services?.state,
                records?.outages.state, hangs?.state,
            ].map { $0 ?? "" }
            return states.allSatisfy(\.isEmpty) ? "" : " " + ShortDigest.of(states.joined(separator: "\n"))
        }
    }

    func complete(_ observed: ClusterView, _ cib: CIBReading) async -> ClusterView {
        var view: ClusterView = observed
        let layout: GuestLayout? = GuestLayout(cib: cib, view: view)
        view.guests = await guests?.observe(layout) ?? layout?.guests.map(\.view)
        view.paths?.links = await guests?.links.all
        view = await outside?.describing(view, cib) ?? view
        if let faults: [Check] = await crashes?.observe(view, cib) { view.faults = faults.isEmpty ? nil : faults }
        view = records?.outages.describing(view, cib) ?? view
        view = await hangs?.describing(view, cib) ?? view
        await records?.note(view, cib)
        let suffix: String = await revisionSuffix
        view.revision?.append(suffix)
        view.repairs = services?.facts(view, cib)
        if records != nil { latest = (view, cib) }
        return view
    }

    /// Publishes what the last observation has found, and starts the checks that it calls for.
    func keepUp() async {
        guard let (view, cib) = latest.take() else { return }
        await guests?.keepUp()
        await outside?.keepUp(view, cib)
        await records?.keepUp(view, cib)
    }
}
