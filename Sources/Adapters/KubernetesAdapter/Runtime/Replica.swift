internal import Dispatch
internal import Glibc
internal import HealthModel
internal import LinuxAccess
internal import Synchronization

/// What a Deployment's pod does. It is made anew when a term as the leader begins or ends, and learns all that it needs from the API.
protocol ReplicaWork {
    /// - Returns: the longest wait until the next step.
    func step() throws -> Duration
    func measure(into metrics: inout Exposition)
}

/// One pod of a Deployment: leads while it holds the Lease, until SIGTERM.
final class Replica {
    let api: KubeAPI
    let wakeup: Wakeup = Wakeup()
    let events: EventWriter
    private let leadership: Leadership
    private let status: PodStatus

    init(lease: String, identity: String, listeningOn address: String?) throws {
        api = try KubeAPI()
        events = EventWriter(api)
        leadership = Leadership(api, namespace: try KubeAPI.ownNamespace(), name: lease, identity: identity)
        status = PodStatus(listeningOn: address)
    }

    /// - Parameter makeWork: is told whether this replica leads.
    func run(_ makeWork: (Bool) -> (any ReplicaWork)?) {
        let termination: any DispatchSourceSignal = DispatchSource.makeSignalSource(signal: SIGTERM, queue: .global())
        termination.setEventHandler { [leadership] in leadership.resign() }
        termination.activate()
        leadership.campaign(notifying: wakeup)
        var (work, leads, log): ((any ReplicaWork)?, Bool, AdapterLog) = (makeWork(false), false, AdapterLog())
        var measuredAt: MonotonicInstant?
        while !leadership.hasResigned {
            if leadership.holds != leads {
                leads.toggle()
                work = makeWork(leads)
                AdapterLog.write(leads ? "This replica is the leader" : "This replica is no longer the leader")
            }
            var pause: Duration = .seconds(2)
            do {
                pause = try work?.step() ?? pause
                log.succeeded()
            } catch {
                log.failed(error)
                Wakeup().wait(KubeError.pause(after: error))
                pause = .zero
            }
            if pause >= .seconds(1) || measuredAt.map({ $0.age(at: MonotonicClock.now()) >= .seconds(1) }) != false {
                measure(work, leads: leads)
                measuredAt = MonotonicClock.now()
            }
            wakeup.wait(pause)
        }
        work = nil
        events.flush()
        termination.cancel()
    }

    private func measure(_ work: (any ReplicaWork)?, leads: Bool) {
        var metrics: Exposition = Exposition(node: nil)
        metrics.add("kubernetes_leader", "Whether this replica holds the Lease.", if: leads)
        work?.measure(into: &metrics)
        events.measure(into: &metrics)
        status.update(isReady: leadership.reachesServer, metrics)
    }
}
