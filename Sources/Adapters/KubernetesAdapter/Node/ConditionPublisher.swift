internal import Curl
internal import FoundationEssentials
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// The DaemonSet's program: copies the daemon's verdict to this node's conditions.
final class ConditionPublisher {
    private let api: KubeAPI
    private let daemon: HTTPClient
    private let socket: String
    private let node: String
    private let path: String
    private let status: PodStatus
    private var verdict: NodeVerdict = NodeVerdict(.unknown, expiresAt: 0)
    private var trouble: String?
    /// nil until they have been read, so that a restart keeps their transition times.
    private var published: [HardwareCondition]?
    private var readAt: MonotonicInstant = MonotonicClock.now()
    private var log: AdapterLog = AdapterLog()

    init(node: String, socket: String, status: PodStatus) throws {
        (self.node, self.status) = (node, status)
        (api, daemon) = (try KubeAPI(), try HTTPClient())
        (self.socket, path) = (socket, "/api/v1/nodes/\(node)/status")
    }

    func run() throws -> Never {
        var isCurrent: Bool = false
        while true {
            try Hardening.leaveRoot(forSocket: socket)
            let waits: Bool = isCurrent && trouble == nil && !isInIncident
            let before: NodeVerdict.State = verdict.state
            readVerdict(query: waits ? "?while=\(before.rawValue)" : "")
            do {
                try publish()
                isCurrent = true
            } catch {
                log.failed(error)
                isCurrent = false
                measure(isReady: false)
                Wakeup().wait(KubeError.pause(after: error, atLeast: .seconds(3)))
                continue
            }
            measure(isReady: true)
            if !waits || trouble != nil { sleep(1) }
        }
    }

    private var isInIncident: Bool { verdict.state == .evacuate || verdict.failedAt != nil }

    /// After a failure the last verdict stands until it expires, which bridges a restart of the daemon.
    private func readVerdict(query: String) {
        var request: HTTPClient.Request = HTTPClient.Request("GET", "http://localhost/v1/verdict\(query)")
        request.unixSocket = socket
        guard let response: HTTPClient.Response = try? daemon.send(request, timeout: .seconds(15)) else {
            trouble = "forewarnd does not answer on \(socket); run systemctl status forewarnd on the node"
            return
        }
        let answer: NodeVerdict? = try? JSONDecoder().decode(NodeVerdict.self, from: Data(response.body))
        verdict = answer ?? verdict
        trouble = answer == nil ? "forewarnd gives no verdict; install Forewarn 0.4.0 or later on the node" : nil
    }

    private func measure(isReady: Bool) {
        var metrics: Exposition = Exposition(node: node)
        metrics.add("kubernetes_daemon_up", "Whether this node's forewarnd gives a verdict.", if: trouble == nil)
        status.update(isReady: isReady, metrics)
    }

    private func publish() throws {
        // A Node that is created again has no conditions, and takes pods until it gets them.
        if isInIncident, readAt.age(at: MonotonicClock.now()) >= .seconds(2) {
            (published, readAt) = (nil, MonotonicClock.now())
        }
        let last: [HardwareCondition] =
            try published ?? (api.get(path)["status", "conditions"]?.array ?? []).compactMap(HardwareCondition.init)
        published = last
        let now: Int64 = Int64(WallClock.now())
        guard let next = ConditionPlan.step(verdict, trouble: trouble, published: last, at: now) else { return }
        // A write that fails may still have been applied.
        published = nil
        try api.write("PATCH", path, ["status": ["conditions": .array(next.map(\.json))]], as: .strategic)
        published = next
        log.succeeded()
        if let news = next.last, !last.contains(where: { $0.reason == news.reason && $0.message == news.message }) {
            AdapterLog.write("\(news.reason): \(news.message)")
        }
    }
}
