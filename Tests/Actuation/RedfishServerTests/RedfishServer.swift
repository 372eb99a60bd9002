import Glibc
import HealthTestKit
import LinuxAccess
import Testing

/// lab/bmc/redfish_server.py, whose `Script` lists the settings.
struct RedfishServer {
    static let password = #"a "long" pass\word of 32 letters"#
    static let uuid = "00112233-4455-6677-8899-aabbccddeeff"
    static let identity = "00112233445566778899aabbccddeeff/0/0/0"
    static let otherPin = "sha256//\(String(repeating: "B", count: 43))="

    let files: FixtureTree
    let port: UInt16
    let pin: String

    static func with(_ script: String = "", _ body: (RedfishServer) async throws -> Void) async throws {
        let files = try FixtureTree()
        try files.write(password, to: "password")
        chmod(files.root + "/password", 0o600)
        let program = "/\(#filePath.split(separator: "/").dropLast(4).joined(separator: "/"))/lab/bmc/redfish_server.py"
        let (output, sink) = AsyncStream<[UInt8]>.makeStream()
        try await withThrowingTaskGroup { group in
            group.addTask {
                let end = await ChildProcess.serve("/usr/bin/python3", [program, files.root] + words(script)) {
                    sink.yield($0)
                }
                #expect(Task.isCancelled, "\(end)")
                sink.finish()
            }
            defer { group.cancelAll() }
            let line = words(String(decoding: try #require(await output.first { _ in true }), as: UTF8.self))
            try await body(RedfishServer(files: files, port: try #require(UInt16(line[0])), pin: line[1]))
        }
    }

    static func words(_ text: String) -> [String] { text.split(whereSeparator: \.isWhitespace).map(String.init) }

    var login: String {
        "transport=redfish ip=127.0.0.1 ipport=\(port) username=fence password_file=\(files.root)/password"
    }
    var power: String? { KernelFile.line(files.root + "/power") }
    var requests: [String] {
        ((try? KernelFile.read(files.root + "/requests")) ?? []).split(separator: 10).map {
            String(decoding: $0, as: UTF8.self)
        }
    }
    var commands: [String] { requests.filter { ["POST ForceOff", "POST On"].contains($0) } }

    func options(_ more: String) -> [String: [UInt8]] {
        let pairs = Self.words("\(login) \(more)").map { $0.split(separator: "=", maxSplits: 1) }
        return Dictionary(pairs.map { (String($0[0]), Array($0[1].utf8)) }) { $1 }
    }

    /// Runs the built fence agent with the key pinned. Later options override earlier ones.
    func fence(_ options: String) async throws -> (code: Int32, text: String) {
        let folder = try #require(KernelFile.linkTarget("/proc/self/exe")).split(separator: "/").dropLast()
        let (end, complaint) = await ChildProcess.runWithComplaint(
            "/\(folder.joined(separator: "/"))/fence_forewarn",
            Self.words("\(login) tls_pin=\(pin) \(options)").map { "--\($0)" }, deadline: .seconds(120))
        guard case .exited(let code, let output) = end else { return (-1, "\(end)") }
        return (code, String(decoding: output, as: UTF8.self) + complaint)
    }
}
