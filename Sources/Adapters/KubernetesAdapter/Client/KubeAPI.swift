internal import Curl
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess
internal import Synchronization

struct KubeError: Error, CustomStringConvertible {
    /// nil if there was no answer.
    var status: Int?
    /// From the header `Retry-After`.
    var retryAfter: Duration = .zero
    let description: String

    /// The object has changed or gone since it was read.
    var isConflict: Bool { status == 409 || status == 404 }

    /// How long to wait after an error before the request is repeated.
    static func pause(after error: any Error, atLeast least: Duration = .seconds(2)) -> Duration {
        max(least, (error as? KubeError)?.retryAfter ?? .zero)
    }
}

/// The API server, as a pod reaches it with its service account. Any number of threads may use it at once.
final class KubeAPI: Sendable {
    enum Patch: String {
        case merge = "application/merge-patch+json"
        /// Merges lists by their keys. A plain merge of one condition would erase the others.
        case strategic = "application/strategic-merge-patch+json"
    }

    /// An admission webhook may take 30 s.
    static let patience: Duration = .seconds(35)
    static let unfinishedPods: String = "&fieldSelector=status.phase%21%3DSucceeded,status.phase%21%3DFailed"
    private static let account: String = "/var/run/secrets/kubernetes.io/serviceaccount"

    private let server: String
    private let idle: Mutex<[Connection]> = Mutex([])

    /// Only the thread that has taken it from `idle` uses it.
    private struct Connection: @unchecked Sendable {
        let client: HTTPClient
    }

    init() throws {
        guard let host = Environment.value("KUBERNETES_SERVICE_HOST"),
            let port = Environment.value("KUBERNETES_SERVICE_PORT")
        else {
            throw KubeError(
                description: "KUBERNETES_SERVICE_HOST is not set. This program runs in a pod: install the Helm chart")
        }
        server = host.contains(":") ? "https://[\(host)]:\(port)" : "https://\(host):\(port)"
    }

    static func ownNamespace() throws -> String { try accountFile("namespace") }

    func get(_ path: String, timeout: Duration = patience) throws -> JSONValue {
        try send(request("GET", path), timeout: timeout)
    }

    /// nil if there is no such object.
    func find(_ path: String, timeout: Duration = patience) throws -> JSONValue? {
        do { return try get(path, timeout: timeout) } catch let error as KubeError where error.status == 404 {
            return nil
        }
    }

    @discardableResult func write(
        _ method: String, _ path: String, _ object: JSONValue, as patch: Patch? = nil, timeout: Duration = patience
    ) throws -> JSONValue {
        var request: HTTPClient.Request = try request(method, path)
        request.headers.append("Content-Type: \(patch?.rawValue ?? "application/json")")
        request.body = Array(try JSONEncoder().encode(object))
        return try send(request, timeout: timeout)
    }

    /// Reads a collection in pages, and keeps only what `convert` makes of each item.
    func list<Item>(_ path: String, query: String = "", _ convert: (JSONValue) -> Item) throws -> (
        items: [Item], version: String
    ) {
        var (items, next): ([Item], String) = ([], "")
        while true {
            let page: JSONValue = try get("\(path)?limit=100&continue=\(next)\(query)")
            items += (page["items"]?.array ?? []).map(convert)
            next = page["metadata", "continue"]?.string ?? ""
            if next.isEmpty { return (items, page["metadata", "resourceVersion"]?.string ?? "") }
        }
    }

    /// Those that have not finished.
    func pods(on node: String) throws -> [KubePod] {
        try list("/api/v1/pods", query: "\(Self.unfinishedPods),spec.nodeName%3D\(node)", KubePod.init).items
    }

    /// nil while the claim is not bound.
    func volumeName(ofClaim claim: String, in namespace: String) throws -> String? {
        try find("/api/v1/namespaces/\(namespace)/persistentvolumeclaims/\(claim)")?["spec", "volumeName"]?.string
    }

    func volume(ofClaim claim: String, in namespace: String) throws -> KubeVolume? {
        try volumeName(ofClaim: claim, in: namespace).flatMap { try find("/api/v1/persistentvolumes/\($0)") }
            .map(KubeVolume.init)
    }

    /// Passes on the events after `version`, until `take` returns false or the time is over.
    func watch(
        _ path: String, query: String, after version: String, seconds: Int, _ take: @escaping (JSONValue) -> Bool
    )
        throws
    {
        let position: String =
            "watch=true&allowWatchBookmarks=true&resourceVersion=\(version)&timeoutSeconds=\(seconds)"
        let request: HTTPClient.Request = try request("GET", "\(path)?\(position)\(query)")
        _ = try exchange { client throws(TransferError) in
            try client.stream(request, timeout: .seconds(seconds + 5)) { take((try? JSONValue($0)) ?? .null) }
        }
    }

    /// The token is read each time, because the kubelet replaces it before it expires.
    private func request(_ method: String, _ path: String) throws -> HTTPClient.Request {
        var request: HTTPClient.Request = HTTPClient.Request(
            method, server + path,
            headers: ["Authorization: Bearer \(try Self.accountFile("token"))", "Accept: application/json"])
        request.limit = 64 << 20
        return request
    }

    private func send(_ request: HTTPClient.Request, timeout: Duration) throws -> JSONValue {
        try JSONValue(exchange { client throws(TransferError) in try client.send(request, timeout: timeout) }.body)
    }

    private func exchange(_ body: (HTTPClient) throws(TransferError) -> HTTPClient.Response) throws
        -> HTTPClient.Response
    {
        let connection: Connection =
            try idle.withLock { $0.popLast() }
            ?? Connection(client: HTTPClient(trust: .caFile("\(Self.account)/ca.crt")))
        let response: HTTPClient.Response
        do {
            response = try body(connection.client)
        } catch {
            // The other connections may lead to the same server, which a new one can avoid.
            idle.withLock { $0 = [] }
            throw KubeError(description: "The API server \(server) cannot be reached: \(error)")
        }
        idle.withLock { if $0.count < 8 { $0.append(connection) } }
        guard (200..<300).contains(response.status) else { throw Self.failure(response) }
        return response
    }

    private static func failure(_ response: HTTPClient.Response) -> KubeError {
        let status: JSONValue? = try? JSONValue(response.body)
        let cause: String? = status?["details", "causes"]?.array.first?["message"]?.string
        let message: String =
            response.status == 401
            ? "The API server refuses this pod's token. The kubelet renews it; if this lasts, delete the pod"
            : (response.status == 429 ? cause : nil) ?? status?["message"]?.string
                ?? "The API server answered with status \(response.status)"
        let seconds: Int = response.headers["retry-after"].flatMap { Int($0) } ?? 0
        return KubeError(status: response.status, retryAfter: .seconds(min(60, max(0, seconds))), description: message)
    }

    private static func accountFile(_ name: String) throws -> String {
        String(decoding: try TextFile.read("\(account)/\(name)").prefix { $0 > 0x20 }, as: UTF8.self)
    }
}
