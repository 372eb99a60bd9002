import ClusterModel
import HealthModel

/// Drives a `ClusterModel` in time, and adds what goes wrong: crashes, failed fencing, lost writes, failed stops.
@dynamicMemberLookup
struct TimedCluster: Sendable {
    struct Machine: Sendable {
        var powered = true
        var fencingWorks = true
        /// A power-off of it is carried out seconds after whoever asked for it was told that nothing is known.
        var fencingIsUnconfirmed = false
        /// Its actuator cannot reach the cluster.
        var away = false
        /// It is away as soon as its next level is written.
        var isAwayAfterValue = false
        /// What is written is not there when it is read back.
        var losesWrites = false
    }

    var model: ClusterModel
    var machines: [String: Machine]
    /// Services by ID.
    var failingToStop: Set<String> = []
    var failingToMigrate: Set<String> = []
    /// Whether `crm_simulate` answers.
    var simulates = true
    /// Quorum follows the membership. Otherwise only the timeline changes it.
    var countsVotes = false
    /// Overrides what the DC says.
    var dcSays: TransitionState?
    var moveTakes = Duration.milliseconds(1500)
    /// The transition under way ends then.
    private(set) var busyUntil: MonotonicInstant?
    private(set) var moves = 0
    private(set) var powerOffs: [String] = []
    private(set) var evacuations: Set<String> = []
    /// What happened since the last look, for the record.
    var happened: [String] = []
    /// Crashed nodes are fenced then.
    private var fencingDue: [String: MonotonicInstant] = [:]
    /// The model has changed since Pacemaker last looked at it.
    var isChanged = true

    init(names: [String]) {
        model = ClusterModel(nodes: names.map(ClusterModel.Node.init))
        model.paths = WorkloadPaths()
        machines = Dictionary(uniqueKeysWithValues: names.map { ($0, Machine()) })
    }

    subscript<Value>(dynamicMember path: WritableKeyPath<ClusterModel, Value>) -> Value {
        get { model[keyPath: path] }
        set { (model[keyPath: path], isChanged) = (newValue, true) }
    }

    subscript(name: String) -> ClusterModel.Node? {
        get { model[name] }
        set { (model[name], isChanged) = (newValue, true) }
    }

    func view(of local: String, observedAt: MonotonicInstant) -> ClusterView {
        var view = model.view(of: local, at: observedAt)
        view.transition = dcState
        return view
    }

    var dcState: TransitionState { dcSays ?? (busyUntil == nil ? .idle : .active) }

    // MARK: - Time

    /// Lets happen what is due.
    mutating func advance(to now: MonotonicInstant) {
        for (name, due) in fencingDue.filter({ $0.value <= now }).sorted(by: <) where fencingDue[name] == due {
            fencingDue[name] = nil
            if machines[name]?.fencingWorks == true, model.quorate || !countsVotes {
                powerOff(name, by: "Pacemaker", at: now)
            } else {
                happened.append("fencing of \(name) fails")
                fencingDue[name] = now.advanced(by: .seconds(60))
            }
        }
        if let busyUntil, busyUntil <= now {
            self.busyUntil = nil
            finishTransition()
        }
        if isChanged, busyUntil == nil { schedule(at: now) }
    }

    var nextChange: MonotonicInstant? { (fencingDue.values + [busyUntil].compactMap { $0 }).min() }

    /// A transition begins if there is anything to do.
    private mutating func schedule(at now: MonotonicInstant) {
        isChanged = false
        if countsVotes { countVotes() }
        if zip(model.services, model.placement()).contains(where: { !failingToStop.contains($0.id) && $0.places != $1 })
        {
            busyUntil = now.advanced(by: moveTakes)
        }
    }

    /// A pair has `two_node` and `wait_for_all`. Without quorum everything stops.
    private mutating func countVotes() {
        let (members, all) = (model.nodes.count(where: \.online), model.nodes.count)
        model.quorate = all == 2 ? members == 2 || members == 1 && model.quorate : members * 2 > all
        for index in model.services.indices where !model.quorate { model.services[index].at = nil }
    }

    private mutating func finishTransition() {
        isChanged = true
        for (index, place) in model.placement().enumerated() {
            let service = model.services[index]
            guard !failingToStop.contains(service.id) else { continue }
            if failingToMigrate.contains(service.id), service.at != place.at {
                happened.append("\(service.id): migration fails")
                model.services[index].guest?.failedMigration = "timed out"
                continue
            }
            if service.at != place.at {
                happened.append("\(service.id): \(service.at ?? "stopped") -> \(place.at ?? "stopped")")
                if service.at != nil { moves += 1 }
            }
            (model.services[index].at, model.services[index].instances) = (place.at, place.instances)
        }
    }

    // MARK: - Nodes

    mutating func crash(_ name: String, fencedAfter delay: Duration = .seconds(2), at now: MonotonicInstant) {
        model.remove(name)
        self[name]?.unclean = true
        fencingDue[name] = now.advanced(by: delay)
        happened.append("\(name) crashes")
    }

    /// Pacemaker and Corosync are stopped by a person: it leaves in order, and is as much on as before.
    mutating func leave(_ name: String, at now: MonotonicInstant) {
        model.remove(name)
        isChanged = true
        happened.append("\(name) leaves the cluster")
        advance(to: now)
    }

    mutating func powerOff(_ name: String, by whom: String, at now: MonotonicInstant) {
        model.remove(name)
        (machines[name, default: Machine()].powered, isChanged) = (false, true)
        powerOffs.append(name)
        happened.append("\(name) is switched off by \(whom)")
        advance(to: now)
    }

    mutating func boot(_ name: String) {
        model.remove(name)
        self[name]?.online = true
        machines[name]?.powered = true
        fencingDue[name] = nil
        happened.append("\(name) boots")
    }

    // MARK: - What the actuator does

    mutating func apply(_ verb: ActuatorVerb, from local: String, limits: MoveLimits?, at now: MonotonicInstant)
        -> ActionOutcome.Status
    {
        if machines[local]?.losesWrites == true { return .unconfirmed }
        switch verb {
        case .fencePeer(let node, _, _): return fence(node, by: local, at: now)
        case .powerOnPeer(let node, _):
            // The timeline says when it has booted.
            guard machines[node]?.fencingWorks == true else { return .failed }
            machines[node]?.powered = true
            happened.append("\(node) is switched on by \(local)")
        case .move(let level), .publish(let level):
            if machines[local]?.isAwayAfterValue == true { machines[local]?.away = true }
            machines[local]?.isAwayAfterValue = false
            if level.isEvacuation { evacuations.insert(local) }
            happened.append("\(local) has health \(level)")
        case .recordPermanentHealth(let value): happened.append("\(local) has permanent health \(value)")
        default: break
        }
        let before = model.nodes
        let status = model.perform(verb, by: local, limits: limits)
        for (old, new) in zip(before, model.nodes) where old.standbyMark != new.standbyMark {
            happened.append(
                new.standbyMark.map { "\(new.name) is in standby for \($0.owner)" }
                    ?? "the standby of \(new.name) is lifted")
        }
        isChanged = true
        advance(to: now)
        return status
    }

    private mutating func fence(_ node: String, by local: String, at now: MonotonicInstant) -> ActionOutcome.Status {
        // Asked again for a cause that had its power-off: only what the fence history says.
        if model[node]?.online == false { return machines[node]?.powered == false ? .already : .refused }
        guard machines[node]?.fencingWorks == true else { return .failed }
        if machines[node]?.fencingIsUnconfirmed == true {
            fencingDue[node] = now.advanced(by: .seconds(2))
            return .unconfirmed
        }
        powerOff(node, by: local, at: now)
        return .confirmed
    }
}
