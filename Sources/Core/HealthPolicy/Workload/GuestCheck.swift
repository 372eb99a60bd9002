package import HealthModel

/// The gate questions about the virtual machines in a plan. They are asked only where one moves.
struct GuestCheck: Sendable {
    private let moves: [(guest: GuestView, move: DrainMove)]

    init(moves: [DrainMove], in view: ClusterView) {
        self.moves = (view.guests ?? []).compactMap { guest in
            moves.first { $0.resource == guest.resource }.map { (guest, $0) }
        }
    }

    /// - Parameter isUrgent: the source is about to stop or can corrupt data, which is worse than a restart of the guest.
    func answers(isUrgent: Bool) -> [GateAnswer] {
        moves.isEmpty ? [] : [targetReady(), migrationSafe(isUrgent: isUrgent)]
    }

    func targetReady() -> GateAnswer {
        var undecided: GateAnswer?
        for (guest, move) in moves {
            switch guest.readiness[move.to] {
            case .notReady(let why):
                return GateAnswer(.targetReady, .no, "\(move.to) cannot take \(guest.resource): \(why)")
            case .unknown(let why):
                undecided = GateAnswer(
                    .targetReady, .unknown, "whether \(move.to) can take \(guest.resource) is unknown: \(why)")
            case .ready, nil: continue
            }
        }
        let unchecked: DrainMove? = moves.first { $0.guest.readiness[$0.move.to] == nil }?.move
        return undecided
            ?? GateAnswer(
                .targetReady, .yes,
                unchecked.map { "not checked: Forewarn on \($0.to) does not report on libvirt" }
                    ?? "libvirt on the target can take \(moves.map(\.guest.resource).joined(separator: ", "))")
    }

    /// By guest and target: why a guest of the source must not go there. If no target is ready, an unknown answer is left to
    /// close the gate, because it usually settles within seconds, and a second move would have to wait for the interval.
    static func refusals(_ keeper: GateKeeper) -> [String: [String: String]] {
        guard let guests = keeper.view.guests else { return [:] }
        let here: Set<String> = Set(keeper.view.workload(on: keeper.source).map(\.id))
        var found: [String: [String: String]] = [:]
        for guest in guests where here.contains(guest.resource) {
            for target in keeper.targets.map(\.node) {
                if case .notReady(let why) = guest.readiness[target] {
                    found[guest.resource, default: [:]][target] = "\(target) cannot take it: \(why)"
                } else if case .unknown(let why) = guest.readiness[target],
                    keeper.targets.contains(where: { guest.readiness[$0.node] == .ready })
                {
                    found[guest.resource, default: [:]][target] = why
                } else if let remedy = guest.unsafeMigrationRemedy, !keeper.isUrgent {
                    found[guest.resource, default: [:]][target] =
                        "a failed live migration would stop it; run `\(remedy)`"
                }
            }
        }
        return found
    }

    /// What would close the gate, reported before the hardware fails.
    static func alarms(_ view: ClusterView) -> [Alarm] {
        guard let guests = view.guests else { return [] }
        let node: String = view.localNode
        var alarms: [Alarm] = guests.compactMap { guest in
            guest.unsafeMigrationRemedy.map {
                Alarm(
                    .migrationUnsafe, subject: guest.resource, .critical,
                    "A failed live migration would stop \(guest.resource), so it is evacuated only when its node is about to stop "
                        + "or can corrupt data", remedy: $0)
            }
        }
        guard view.transition == .idle else { return alarms }
        for other in view.nodes.map(\.name) where view.hasDrainBan(on: other) {
            alarms.append(
                Alarm(
                    .drainUnfinished, subject: other, .critical,
                    "\(other) has an unfinished drain, which bans resources from it; run forewarn drain \(other) or forewarn undrain \(other)",
                    affects: .both
                )
            )
        }
        let pins = PinnedWorkload(on: node, in: view)
        let serving: [String] = view.serving.map(\.name)
        let placed: Set<String> = Set(
            guests.filter { guest in
                serving.contains { guest.readiness[$0] == .ready && !view.bans(guest.resource, from: $0) }
            }.map(\.resource))
        let movable: [ResourceView] = view.workload(on: node).filter {
            $0.managed && pins.reason(for: $0.id) == nil && !placed.contains($0.id)
        }
        for target in view.serving where target.name != node {
            let moves: [DrainMove] = movable.map {
                DrainMove(resource: $0.id, role: $0.role, from: node, to: target.name)
            }
            let answer: GateAnswer = GuestCheck(moves: moves, in: view).targetReady()
            if answer.verdict == .no {
                alarms.append(
                    Alarm(
                        .targetNotReady, subject: target.name, .critical,
                        "A VM would stay behind in an evacuation of \(node): \(answer.evidence)"
                    ))
            }
        }
        return alarms
    }

    private func migrationSafe(isUrgent: Bool) -> GateAnswer {
        for (guest, move) in moves where move.method == .liveMigration {
            guard let remedy = guest.unsafeMigrationRemedy else { continue }
            let risk: String = "a failed live migration would stop \(guest.resource)"
            return isUrgent
                ? GateAnswer(.migrationSafe, .yes, "\(risk), but staying on \(move.from) is the greater risk")
                : GateAnswer(.migrationSafe, .no, "\(risk); run `\(remedy)`")
        }
        return GateAnswer(.migrationSafe, .yes, "no guest is stopped by a failed live migration")
    }
}

extension ClusterView {
    /// The time to add to a deadline while a transition runs: Pacemaker may migrate the guests one after the other, each
    /// for as long as its timeouts allow.
    package var migrationAllowance: Duration {
        transition == .idle ? .zero : (guests ?? []).compactMap(\.migrationTimeout).reduce(.zero, +)
    }
}
