internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Brings a physical backup from the primary's node to a stopped replica. mariadb-backup has to run beside the primary,
/// and the nodes have no login to each other.
///
/// The replica listens on its database's port, which is free and open to its peers. Each side makes a key for this one
/// TLS connection, and accepts only the certificate that the other has shared as a node attribute.
struct BackupStream: Sendable {
    /// The lag resource looks for a request at each measurement.
    private static let patience: Duration = .seconds(60)

    let server: MariaDBServer
    let cluster: ClusterAccess

    /// The replica's certificate.
    private var request: String { "\(server.id)-copy-request" }
    /// "DIGEST STATE TEXT" on the primary's node: for the request with that digest, its certificate or the outcome.
    private var answer: String { "\(server.id)-copy-answer" }
    private var host: any DatabaseHost { server.user.host }

    func receive(into folder: String, from primary: String, as address: String) async throws {
        try await withKey("receiver") { keys, certificate in
            try await cluster.share(request, certificate)
            do {
                try await listen(into: folder, for: ShortDigest.of(certificate), from: primary, as: address, keys)
            } catch {
                _ = await Task { try? await cluster.share(request, nil) }.value
                throw error
            }
            try await cluster.share(request, nil)
        }
    }

    /// On the primary's node. It returns at once if another run is sending.
    func answerRequests(in cib: CIBReading) async throws {
        guard let lock: FixedFile = try? FixedFile(path: "/run/forewarn-send-\(server.id).lock", size: 1) else {
            return
        }
        defer { withExtendedLifetime(lock) {} }
        // Only the last answer is kept, and a replica that was killed has left its request behind.
        let served: String = "\(server.id)-copy-served"
        var digests: [String] = try await cluster.shared(served).values.flatMap { $0.split(separator: " ") }.map(
            String.init)
        let requests: [String: String] = try await cluster.shared(request)
        guard let (node, theirs) = requests.first(where: { !digests.contains(ShortDigest.of($1)) }) else { return }
        let digest: String = ShortDigest.of(theirs)
        digests = requests.values.map { ShortDigest.of($0) }.filter(digests.contains) + [digest]
        try await cluster.share(served, digests.joined(separator: " "))
        do {
            try await withKey("sender") { keys, certificate in
                try await trust(theirs, keys)
                try await cluster.share(answer, "\(digest) key \(certificate)")
                try await send(to: ClusterSite.host(of: node, for: server.id, in: cib), keys) {
                    (try? await cluster.shared(request)[node] == theirs) != false
                }
            }
            try await cluster.share(answer, "\(digest) done -")
        } catch {
            try await cluster.share(answer, "\(digest) failed \(Printable.clean("\(error)", limit: 400))")
        }
    }

    private func listen(
        into folder: String, for digest: String, from primary: String, as address: String, _ keys: String
    )
        async throws
    {
        try await trust(awaitAnswer("key", to: digest, from: primary, within: Self.patience), keys)
        let listener: String =
            "OPENSSL-LISTEN:\(server.port),reuseaddr,forever,interval=0.1,\(await options(for: address, keys))"
        let script: String =
            #"set -o pipefail; socat -u -b 262144 "$1" STDOUT | runuser -u "$2" -- mbstream -x -C "$3""#
        try await withThrowingTaskGroup { group in
            group.addTask {
                let result: CommandResult = await host.run(
                    ["bash", "-c", script, "bash", listener, server.user.name, folder], input: nil,
                    deadline: DatabaseUser.copyDeadline)
                try server.user.text(of: result, from: "receiving the backup")
            }
            // A stream that breaks off between two files looks complete, and one that never connects does not end.
            group.addTask {
                _ = try await awaitAnswer("done", to: digest, from: primary, within: DatabaseUser.copyDeadline)
            }
            for try await _ in group {}
        }
    }

    /// - Parameter isWanted: false ends the backup, which blocks the primary's commits in its last phase.
    private func send(to address: String, _ keys: String, while isWanted: @escaping @Sendable () async -> Bool)
        async throws
    {
        // The backup's position must come after everything that the primary has applied as a replica.
        try await server.query("FLUSH USER_RESOURCES")
        // 6:18 is TCP_USER_TIMEOUT, for a replica that stops reading.
        let target: String =
            "OPENSSL:\(address.contains(":") ? "[\(address)]" : address):\(server.port),commonname=forewarn,retry=120,"
            + "interval=0.25,connect-timeout=2,setsockopt-int=6:18:20000,\(await options(for: address, keys))"
        let script: String =
            #"set -o pipefail; mariadb-backup "${@:3}" 2>"$1/log" | socat -u -b 262144 STDIN "$2" || "#
            + #"{ grep -ai -m 3 error "$1/log" >&2; exit 1; }"#
        try await server.withLogin { login in
            let backup: [String] = [
                login, "--backup", "--stream=xbstream", "--socket=\(server.socket)",
                "--datadir=\(server.dataDirectory)",
                "--target-dir=\(keys)",
            ]
            try await withThrowingTaskGroup { group in
                group.addTask {
                    let result: CommandResult = await host.run(
                        ["bash", "-c", script, "bash", keys, target] + backup, input: nil,
                        deadline: DatabaseUser.copyDeadline)
                    try server.user.text(of: result, from: "mariadb-backup")
                }
                group.addTask {
                    while await isWanted() { try await Task.sleep(for: .seconds(1)) }
                    throw OperationsError("The replica has withdrawn its request.")
                }
                defer { group.cancelAll() }
                try await group.next()
            }
        }
    }

    private func awaitAnswer(_ state: String, to digest: String, from primary: String, within limit: Duration)
        async throws -> String
    {
        let deadline: ContinuousClock.Instant = .now + limit
        while .now < deadline {
            let words: [Substring] =
                (try? await cluster.shared(answer)[primary])?.split(separator: " ", maxSplits: 2) ?? []
            if words.count == 3, words[0] == digest {
                if words[1] == state { return String(words[2]) }
                if words[1] == "failed" { throw OperationsError("On \(primary): \(words[2])") }
            }
            try await Task.sleep(for: .milliseconds(500))
        }
        throw OperationsError(
            "\(server.id): \(primary) has not sent a backup. Check that its lag resource runs, and that it has this version of Forewarn."
        )
    }

    private func options(for address: String, _ keys: String) async -> String {
        let isVersion4: Bool = await host.run(["getent", "ahostsv4", address], input: nil, deadline: nil).succeeded
        return
            "pf=\(isVersion4 ? "ip4" : "ip6"),cert=\(keys)/own.crt,key=\(keys)/own.key,cafile=\(keys)/peer.crt,verify=1"
    }

    /// - Parameter body: gets the folder with the key, and the certificate as one word.
    private func withKey(_ side: String, _ body: (String, String) async throws -> Void) async throws {
        let keys: String = "/run/forewarn-\(side)-\(server.id)"
        try PrivateFile.makeDirectory(keys)
        defer { for name in KernelTree().names(keys) { try? FileName.remove("\(keys)/\(name)") } }
        let result: CommandResult = await host.run(
            [
                "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days",
                "8",
                "-subj", "/O=\(side)/CN=forewarn", "-keyout", "\(keys)/own.key", "-out", "\(keys)/own.crt",
            ], input: nil, deadline: nil)
        try server.user.text(of: result, from: "openssl")
        try await body(
            keys, Prerequisites.lines(of: "\(keys)/own.crt").filter { !$0.hasPrefix("-") }.joined(separator: "."))
    }

    private func trust(_ certificate: String, _ keys: String) async throws {
        let lines: String = certificate.replacing(".", with: "\n")
        try PrivateFile.replace(
            "\(keys)/peer.crt", with: Array("-----BEGIN CERTIFICATE-----\n\(lines)\n-----END CERTIFICATE-----\n".utf8))
    }
}
