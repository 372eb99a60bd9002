import Glibc
import Synchronization
import Testing

/// A BMC of PyPI's pyghmi, the library behind virtualbmc: a second opinion beside ipmi_sim. One user, `fence`/`fencepass`;
/// cipher suite 3.
final class PyghmiBMC: Sendable {
    let address: String
    private let directory: String
    private static let counter = Mutex<UInt32>(0)

    /// Whether it can be had here; lab/bmc/pyghmi-bmc gets it, once for all tests.
    static func isAvailable() async throws -> Bool {
        try await AgentProcess.run(program, ["--prepare"]).code == 0
    }

    private static var program: String {
        var path = #filePath[...]
        for _ in 0..<4 { path = path[..<(path.lastIndex(of: "/") ?? path.startIndex)] }
        return path + "/lab/bmc/pyghmi-bmc"
    }

    /// Calls `body` with a BMC, and ends it whatever happens.
    static func with<Result>(_ body: (PyghmiBMC) async throws -> Result) async throws -> Result {
        let bmc = try PyghmiBMC()
        let (readEnd, writeEnd) = try makePipe()
        let process = try AgentProcess(
            program, [bmc.directory, bmc.address, "00112233-4455-6677-8899-aabbccddeeff"], from: .descriptor(readEnd))
        close(readEnd)
        while !process.errorsSoFar.contains("ready"), process.isRunning { await breathe() }
        let result: Swift.Result<Result, any Error>
        do {
            result = .success(try await body(bmc))
        } catch {
            result = .failure(error)
        }
        // Its standard input ends, and so does it.
        close(writeEnd)
        _ = await process.wait()
        return try result.get()
    }

    private init() throws {
        var template = Array("/tmp/forewarn-pyghmi-XXXXXX".utf8CString)
        directory = String(cString: try #require(mkdtemp(&template)))
        let process = UInt32(bitPattern: getpid())
        let number = Self.counter.withLock { value in
            value += 1
            return value
        }
        // 127.3/16 is not used by the simulators and relays.
        address = "127.3.\(process & 0xFF).\(1 + number % 250)"
        try setPower(true)
    }

    deinit {
        for name in names(in: directory) { unlink(directory + "/" + name) }
        rmdir(directory)
    }

    var isPoweredOn: Bool { contents(directory + "/power.state").hasPrefix("1") }
    /// The power commands that it was given: 0 and 1.
    var commands: [String] { contents(directory + "/commands").split(separator: "\n").map(String.init) }

    func setPower(_ isOn: Bool) throws {
        let file = try #require(fopen(directory + "/power.state", "we"))
        fputs(isOn ? "1\n" : "0\n", file)
        fclose(file)
    }
}
