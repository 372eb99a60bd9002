import Glibc
import HealthTestKit
import LinuxAccess
import NIOCore
import NIOHTTP1
import Testing

@testable import StatusServer
@testable import WebServing

/// Real clients of several users, on loopback. The drill `port-access` has the other addresses and a second host.
@Suite(.timeLimit(.minutes(2)), .enabled(if: geteuid() == 0)) struct PortAccessTests {
    private static let client: String = """
        import socket, sys
        host, port, path, device = sys.argv[1:]
        s = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
        s.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, device.encode())
        s.connect((host, int(port)))
        s.sendall(f"GET {path} HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n".encode())
        sys.stdout.buffer.write(s.makefile("rb").read())
        """
    private static let metrics: String = #"part{model="a,serial=",serial="S\"1\\",slot="2"} 1"#

    private func serve(on address: String, groups: [String] = [], _ body: (Int) async throws -> Void) async throws {
        let daemon = DaemonCache { _ in Array(Self.metrics.utf8) }
        let (routes, access) = (WebRoutes(daemon: daemon, recorder: nil, allowedHosts: []), PortAccess(groups: groups))
        let (ports, listening) = AsyncStream.makeStream(of: Int.self)
        let running = Task {
            defer { listening.finish() }
            try await WebServer { await routes.respond(to: $0, access) }.run(on: address) { listening.yield($0 ?? 0) }
        }
        for await port in ports {
            defer { running.cancel() }
            try await body(port)
        }
        try await running.value
    }

    private func get(_ path: String, _ host: String, _ port: Int, user: Int, device: String = "") async -> String {
        let words: [String] = ["--reuid", "\(user)", "--regid", "\(user)", "--clear-groups", "/usr/bin/python3", "-c"]
        let (end, complaint) = await ChildProcess.runWithComplaint(
            "/usr/bin/setpriv", words + [Self.client, host, "\(port)", path, device], deadline: .seconds(60))
        guard case .exited(0, let output) = end else { return complaint }
        return String(decoding: output, as: UTF8.self)
    }

    @Test(arguments: [
        ("127.0.0.1:0", "127.0.0.1"), ("127.0.0.1:0", "::ffff:127.0.0.1"), ("[::1]:0", "::1"),
        ("[::ffff:127.0.0.1]:0", "127.0.0.1"),
    ])
    func anotherUserGetsOnlyTheMetricsWithoutSerialNumbers(address: String, host: String) async throws {
        try await serve(on: address) { port in
            #expect(await get("/v1/inventory", host, port, user: 0).hasPrefix("HTTP/1.1 200"))
            #expect(await get("/metrics", host, port, user: 0).hasSuffix(Self.metrics))
            let refusal: String = await get("/v1/inventory", host, port, user: 65534)
            #expect(refusal.hasPrefix("HTTP/1.1 403") && refusal.contains("usermod -aG forewarn-read nobody"))
            #expect(
                await get("/metrics?x", host, port, user: 65534).hasSuffix(
                    #"part{model="a,serial=",serial="",slot="2"} 1"#))
        }
    }

    @Test func aMemberMayReadAndNobodyWhoCannotBeIdentified() async throws {
        try await serve(on: "127.0.0.1:0", groups: ["no-such-group", "daemon"]) { port in
            #expect(await get("/v1/status", "127.0.0.1", port, user: 1).hasPrefix("HTTP/1.1 200"))
            for (user, device) in [(65534, ""), (61234, ""), (65534, "lo")] {
                #expect(
                    await get("/v1/status", "127.0.0.1", port, user: user, device: device).hasPrefix("HTTP/1.1 403"))
            }
        }
    }

    @Test func aListenerOfRootDoesNotVouchForItsPort() async throws {
        try await serve(on: "127.0.0.1:0") { port in
            let (client, server) = try (
                SocketAddress(ipAddress: "127.0.0.1", port: port), SocketAddress(ipAddress: "127.0.0.1", port: 9)
            )
            let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: "/")
            #expect(
                await PortAccess(groups: []).refusal(of: WebRequest(head: head, client: client, server: server)) != nil)
            #expect(await PortAccess(groups: []).refusal(of: WebRequest(head: head)) != nil)
        }
    }
}
