import Cluster
import FoundationEssentials
import LinuxAccess

@testable import Operations

/// A real snmpd that answers like an APC strip with six outlets. The community "public" may only read.
struct PowerStrip {
    let directory: String = "/tmp/forewarn-strip-\(UUID().uuidString)"
    let address: String = "127.61.\(Int.random(in: 0...255)).\(Int.random(in: 1...254))"

    static func with(_ body: (PowerStrip) async throws -> Void) async throws {
        let strip: PowerStrip = PowerStrip()
        try strip.writeFiles()
        defer { try? FileManager.default.removeItem(atPath: strip.directory) }
        let server: String =
            "cd \(strip.directory); MIBS= SNMP_PERSISTENT_DIR=$PWD/state exec snmpd -f -C -c conf -p pid -Lf log -I -smux udp:\(strip.address):1161"
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { _ = await SystemProgram.run(["sh", "-c", server], deadline: .seconds(600)) }
            defer { group.cancelAll() }
            let end: ContinuousClock.Instant = .now + .seconds(60)
            while !FileName.exists(strip.directory + "/pid") {
                guard .now < end else { throw OperationsError("snmpd did not start. Install snmpd and snmp.") }
                try await Task.sleep(for: .milliseconds(50))
            }
            try await body(strip)
        }
    }

    var off: [Int] { (1...6).filter { KernelFile.line("\(directory)/\($0)") != "1" } }

    /// - Parameter plugs: of node-a.
    func request(_ plugs: [Int], _ options: [String] = []) throws -> OutletRequest {
        try OutletRequest(
            plugs.map { "node-a=\(address):\($0)" },
            ["ipport=1161", "shell_timeout=30"] + options
                + (options.contains("snmp_version=3") ? [] : ["snmp_version=2c"]))
    }

    private func writeFiles() throws {
        try PrivateFile.makeDirectory(directory)
        var files: [String: String] = [
            "conf":
                "createUser fence SHA \"an auth word\" AES \"a#priv'word\"\nrwuser fence priv\nrwcommunity hidden\nrwcommunity private\nrocommunity public\npass .1.3.6.1.4.1.318.1.1.4.4.2.1.3 /bin/sh \(directory)/outlet",
            "outlet":
                "f=\(directory)/${2##*.}; read s <$f || exit; case $1 in -g) echo $2; echo integer; echo $s;; -s) echo $4 >$f;; esac",
        ]
        for plug in 1...6 { files["\(plug)"] = "1" }
        for (name, text) in files { try PrivateFile.replace("\(directory)/\(name)", with: Array((text + "\n").utf8)) }
    }
}

extension OutletRequest {
    init(_ places: [String], _ options: [String] = []) throws {
        var request: SetupRequest = try SetupRequest(file: nil, clusterName: nil, nodes: [], bmcs: [], options: [])
        try request.add(outlets: places, agent: nil, options: options, sbd: nil, quorumDevice: nil)
        self = request.outlets
    }
}
