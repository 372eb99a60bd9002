internal import HealthModel

/// Keeps the guests' readiness current in the background, so that an observation never waits for libvirt.
package actor GuestWatch {
    private static let interval: Duration = .seconds(2)

    private let clock: ActuatorClock
    private var survey: HostSurvey
    private var exchange: ReportExchange
    private var layout: GuestLayout?
    private(set) var links: GuestLinks = GuestLinks()
    private var abort: ServiceSignal?
    private var check: ServiceSignal?
    /// Starts the same service. Its path unit watches libvirt too, but misses a change while the service is ending.
    private var changes: ServiceSignal?
    private let wakeUps: (stream: AsyncStream<Void>, continuation: AsyncStream<Void>.Continuation) =
        AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))

    init(
        pacemaker: any CommandRunner, survey: HostSurvey, clock: ActuatorClock, abort: ServiceSignal? = nil,
        check: ServiceSignal? = nil
    ) {
        self.abort = abort
        (self.check, changes) = (check, check)
        self.clock = clock
        self.survey = survey
        exchange = ReportExchange(runner: pacemaker, slowdown: survey.slowdown)
    }

    /// Runs until cancelled. Without guests it is suspended.
    func run() async {
        for await _ in wakeUps.stream {
            while layout?.guests.contains(where: \.isQEMU) == true, !Task.isCancelled {
                await round()
                await clock.pause(Self.interval * survey.slowdown)
            }
        }
    }

    /// Takes the guests of a new observation and returns them with their readiness.
    func observe(_ layout: GuestLayout?) -> [GuestView]? {
        self.layout = layout
        links.update(layout, exchange.reports(at: clock.now()) ?? [:])
        if layout != nil { wakeUps.continuation.yield() }
        return guests
    }

    /// Starts root's services for a failed migration, and for a guest that has to be checked.
    func keepUp() {
        let own: [Guest] = layout?.guests.filter { $0.source == layout?.view.localNode } ?? []
        abort?.update(reasons: Set(own.filter { $0.view.failedMigration != nil }.map(\.id)))
        check?.update(reasons: layout?.reasonsToCheckHost ?? [])
    }

    /// Changes with the guests' readiness and links.
    var state: String {
        (guests ?? []).flatMap { guest in
            guest.readiness.filter { $0.value != .ready }.map { "\(guest.resource) \($0.key) \($0.value)" }
        }.sorted().joined() + (links.all ?? []).joined(separator: " ")
    }

    var guests: [GuestView]? {
        guard let layout else { return nil }
        let reports = exchange.reports(at: clock.now())
        var readiness: [String: [String: GuestView.Readiness]] = [:]
        for case (let source?, let guests) in Dictionary(grouping: layout.guests.filter(\.isQEMU), by: \.source) {
            if let reports, reports[layout.view.localNode] != nil {
                readiness.merge(TargetCheck.verdicts(for: guests, spreadOver: checks(from: source, layout, reports))) {
                    $1
                }
                continue
            }
            for target in layout.view.nodes.map(\.name) where target != source {
                for guest in guests {
                    readiness[guest.id, default: [:]][target] = .unknown("the first libvirt check is still running")
                }
            }
        }
        return layout.guests.map { guest in
            var view = guest.view
            view.readiness = readiness[guest.id] ?? [:]
            guard layout.unsafeToRestart.contains(guest.id) else { return view }
            for target in layout.view.nodes.map(\.name) where target != guest.source {
                view.readiness[target] = .notReady(
                    "it would restart on other disks than it writes to now; run forewarn doctor on \(guest.source ?? "its node")"
                )
            }
            return view
        }
    }

    /// Empty in a pair, where the guests' readiness covers it.
    func memory(from source: String) -> GuestMemory {
        var memory: GuestMemory = GuestMemory()
        guard let layout, layout.view.hasSeveralPeers, let reports = exchange.reports(at: clock.now()) else {
            return memory
        }
        let guests: [Guest] = layout.guests.filter { $0.isQEMU && $0.source == source }
        for check in checks(from: source, layout, reports) { check.describe(guests, in: &memory) }
        return memory
    }

    private func checks(from source: String, _ layout: GuestLayout, _ reports: [String: GuestReport]) -> [TargetCheck] {
        layout.view.nodes.map(\.name).compactMap { target in
            guard target != source, let inventory = reports[source]?.inventory, let offer = reports[target] else {
                return nil
            }
            return TargetCheck(layout: layout, source: source, target: target, inventory: inventory, offer: offer)
        }
    }

    /// Whether both nodes' libvirt currently report that a blocked guest has completed its migration to `target`.
    func hasArrived(_ id: String, on target: String) -> Bool {
        guard let layout, let guest = layout.guests.first(where: { $0.id == id }), let source = guest.source,
            let reports = exchange.reports(at: clock.now()), let own = reports[source], let offer = reports[target],
            [own, offer].allSatisfy({ $0.isCurrent && $0.status.failure == nil })
        else { return false }
        return TargetCheck(layout: layout, source: source, target: target, inventory: own.inventory, offer: offer)
            .hasArrived(guest)
    }

    /// A failure to reach attrd needs no handling here: observations report it, and the reports expire.
    func round() async {
        guard let layout else { return }
        changes?.update(reasons: Set([RunningGuests().stamp].compactMap { $0?.description }))
        let local = layout.view.localNode
        var (exchange, survey) = (exchange, survey)
        let isFirst = exchange.reports(at: clock.now()) == nil
        guard (try? await exchange.read(at: clock.now())) != nil, let reports = exchange.reports(at: clock.now())
        else { return }
        self.exchange = exchange
        // After a restart of the actuator, attrd still has the last known domains.
        if isFirst, let earlier = reports[local] { survey.inventory = earlier.inventory }
        let report = await survey.report(
            configs: layout.guests.filter { $0.source == local }.reduce(into: [:]) { $0[$1.id] = $1.config },
            asked: Set(reports.filter { $0.key != local }.flatMap(\.value.inventory.needs.values)), at: clock.now())
        try? await exchange.publish(report, as: local, at: clock.now())
        (self.exchange, self.survey) = (exchange, survey)
        links.update(self.layout, exchange.reports(at: clock.now()) ?? [:])
    }
}
