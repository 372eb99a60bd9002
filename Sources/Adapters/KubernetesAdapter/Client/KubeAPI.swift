internal import Curl
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

struct KubeError: Error, CustomStringConvertible {
    /// nil if there was no answer.
    var status: Int?
    let description: String
}

/// The API server, as a pod reaches it with its service account.
final class KubeAPI {
    enum Patch: String {
        case merge = "application/merge-patch+json"
        /// Merges lists by their keys. A plain merge of one condition would erase the others.
        case strategic = "application/strategic-merge-patch+json"
    }

    static let writeTimeout: Duration = .seconds(5)
    private static let account: String = "/var/run/secrets/kubernetes.io/serviceaccount"

    private let server: String
    private let client: HTTPClient

    init() throws {
        guard let host = Environment.value("KUBERNETES_SERVICE_HOST"),
            let port = Environment.value("KUBERNETES_SERVICE_PORT")
        else {
            throw KubeError(
                description: "KUBERNETES_SERVICE_HOST is not set. This program runs in a pod: install the Helm chart")
        }
        server = host.contains(":") ? "https://[\(host)]:\(port)" : "https://\(host):\(port)"
        client = try HTTPClient(trust: .caFile("\(Self.account)/ca.crt"))
    }

    static func ownNamespace() throws -> String { try accountFile("namespace") }

    func get(_ path: String) throws -> JSONValue { try send(request("GET", path), timeout: .seconds(30)) }

    /// nil if there is no such object.
    func find(_ path: String) throws -> JSONValue? {
        do { return try get(path) } catch let error as KubeError where error.status == 404 { return nil }
    }

    @discardableResult func write(_ method: String, _ path: String, _ object: JSONValue, as patch: Patch? = nil) throws
        -> JSONValue
    {
        var request: HTTPClient.Request = try request(method, path)
        request.headers.append("Content-Type: \(patch?.rawValue ?? "application/json")")
        request.body = Array(try JSONEncoder().encode(object))
        return try send(request, timeout: Self.writeTimeout)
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

    /// Passes on the events after `version`, until `take` returns false or the time is over.
    func watch(_ path: String, after version: String, seconds: Int, _ take: @escaping (JSONValue) -> Bool) throws {
        let query: String = "watch=true&allowWatchBookmarks=true&resourceVersion=\(version)&timeoutSeconds=\(seconds)"
        let response: HTTPClient.Response = try client.stream(
            request("GET", "\(path)?\(query)"), timeout: .seconds(seconds + 5)
        ) {
            take((try? JSONValue($0)) ?? .null)
        }
        guard response.status == 200 else { throw Self.failure(response) }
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
        let response: HTTPClient.Response
        do {
            response = try client.send(request, timeout: timeout)
        } catch {
            throw KubeError(description: "The API server \(server) cannot be reached: \(error)")
        }
        guard (200..<300).contains(response.status) else { throw Self.failure(response) }
        return try JSONValue(response.body)
    }

    private static func failure(_ response: HTTPClient.Response) -> KubeError {
        let status: JSONValue? = try? JSONValue(response.body)
        let cause: String? = status?["details", "causes"]?.array.first?["message"]?.string
        let message: String =
            response.status == 401
            ? "The API server refuses this pod's token. The kubelet renews it; if this lasts, delete the pod"
            : (response.status == 429 ? cause : nil) ?? status?["message"]?.string
                ?? "The API server answered with status \(response.status)"
        return KubeError(status: response.status, description: message)
    }

    private static func accountFile(_ name: String) throws -> String {
        String(decoding: try TextFile.read("\(account)/\(name)").prefix { $0 > 0x20 }, as: UTF8.self)
    }
}
