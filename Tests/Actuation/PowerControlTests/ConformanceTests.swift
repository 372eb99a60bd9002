import Glibc
import HealthTestKit
import Testing

/// The same cases against BMCs of different makers, so that what holds is IPMI's word and not one simulator's.
@Suite struct ConformanceTests {
    /// A BMC with the user fence/fencepass, on which a case is tried.
    struct Subject {
        let address: String
        /// Options that this maker needs.
        let options: String
        let isPoweredOn: () -> Bool
        /// Power commands so far: 0 and 1.
        let commands: () -> [String]

        func run(_ action: String, _ more: String = "") async throws -> AgentProcess.Result {
            try await AgentProcess.run(
                AgentProcess.agent,
                input: "ip=\(address)\nusername=fence\npassword=fencepass\n\(options)\n\(more)\naction=\(action)\n")
        }

        /// The command that was built beside the agent, pointed at this BMC.
        func forewarn(_ words: String...) async throws -> AgentProcess.Result {
            try await withFile("fencepass\n") { file in
                let settings = "ip=\(address)\nusername=fence\npassword_file=\(file)\n\(options)".split(separator: "\n")
                let program = try AgentProcess.agent.replacing("/fence_forewarn", with: "/forewarn")
                return try await AgentProcess.run(program, words + settings.flatMap { ["--set", String($0)] })
            }
        }

        /// Of mode 600, for as long as `body` runs.
        func withFile<Result>(_ text: String, _ body: (String) async throws -> Result) async throws -> Result {
            let path = "/tmp/forewarn-conformance-\(getpid())-\(address)"
            let file = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
            try #require(write(file, text, text.utf8.count) >= 0)
            close(file)
            defer { unlink(path) }
            return try await body(path)
        }

        /// - Parameter words: what is printed.
        func expect(_ action: String, _ code: Int32, _ words: String, with more: String = "") async throws {
            let result = try await run(action, more)
            #expect(result.code == code, "\(action): \(result.errors)")
            #expect(result.output == words)
        }
    }

    enum Case: CaseIterable {
        case switching, identity, wrongLogin, cipherNone, commandLine
        case olderNames, times, lists, secrets, underPacemaker, byHand

        func run(_ bmc: Subject) async throws {
            switch self {
            case .switching:
                try await bmc.expect("status", 0, "Status: ON\n")
                try await bmc.expect("off", 0, "Success: Powered OFF\n")
                #expect(!bmc.isPoweredOn())
                try await bmc.expect("off", 0, "Success: Already OFF\n")
                try await bmc.expect("status", 2, "Status: OFF\n")
                try await bmc.expect("monitor", 0, "")
                try await bmc.expect("on", 0, "Success: Powered ON\n")
                try await bmc.expect("reboot", 0, "Success: Rebooted\n")
                #expect(bmc.isPoweredOn())
                #expect(bmc.commands() == ["0", "0", "1", "0", "1"])
            case .identity:
                let refused = try await bmc.run("off", "bmc_identity=none/9/9/9")
                #expect(refused.code == 1)
                #expect(bmc.commands().isEmpty)
                // The sentence names who answered, and that one is accepted.
                let found = try #require(refused.errors.firstRange(of: "found "))
                let identity = String(refused.errors[found.upperBound...].prefix { $0 != ")" })
                try await bmc.expect("off", 0, "Success: Powered OFF\n", with: "bmc_identity=\(identity)")
            case .wrongLogin:
                for login in ["password=wr0ng", "username=nobody"] {
                    let result = try await bmc.run("off", login + "\npower_timeout=2\nlogin_timeout=1")
                    #expect(result.code == 1)
                    #expect(result.output.isEmpty)
                }
                #expect(bmc.commands().isEmpty)
            case .cipherNone:
                let result = try await bmc.run("off", "cipher=0")
                #expect(result.code == 1)
                #expect(bmc.commands().isEmpty)
            case .commandLine:
                let options = bmc.options.split(separator: "\n").map { "--" + $0 }
                let result = try await AgentProcess.run(
                    AgentProcess.agent, ["-a", bmc.address, "-l", "fence", "-pfencepass", "-o", "off"] + options)
                #expect(result.code == 0, "\(result.errors)")
                #expect(!bmc.isPoweredOn())
            case .olderNames:
                let input = "ipaddr=\(bmc.address)\nlogin=fence\npasswd=fencepass\nport=b\noption=off\n\(bmc.options)\n"
                #expect(try await AgentProcess.run(AgentProcess.agent, input: input).code == 0)
                #expect(bmc.commands() == ["0"])
            case .times:
                let result = try await bmc.run("off", "delay=0.5\npower_wait=0.5\npower_timeout=30")
                #expect(result.code == 0 && result.duration >= 1.1 && !bmc.isPoweredOn())
                try await bmc.expect("on", 0, "Success: Powered ON\n", with: "retry_on=0\ndelay=600")
            case .lists:
                try await bmc.expect("list", 0, "b,\n", with: "plug=b")
                try await bmc.expect("list-status", 0, "b,,ON\n", with: "plug=b")
                try await bmc.expect("validate-all", 0, "")
                for action in ["metadata", "manpage"] {
                    #expect(try await bmc.run(action).output.contains("<resource-agent"))
                }
                #expect(bmc.commands().isEmpty)
            case .secrets:
                try await bmc.withFile("") { file in
                    let result = try await bmc.run("off", "verbose=1\ndebug_file=\(file)")
                    for text in [result.errors, contents(file)] {
                        #expect(text.contains("password=[set]") && !text.contains("fencepass"))
                        #expect(text.contains("power-down accepted"))
                    }
                }
            case .underPacemaker:
                let environment = ["-i", "PCMK_service=pacemaker-fenced", try AgentProcess.agent]
                let input =
                    "ip=\(bmc.address)\nusername=fence\npassword=fencepass\n\(bmc.options)\nnodename=b\nport=b\n"
                    + "crm_feature_set=3.16.1\nCRM_meta_timeout=20000\npcmk_host_list=b\naction=off\n"
                let result = try await AgentProcess.run("/usr/bin/env", environment, input: input)
                #expect(result.code == 0 && result.errors.isEmpty && !bmc.isPoweredOn())
            case .byHand:
                #expect(try await bmc.forewarn("bmc", "status", "b").output.contains("power     on"))
                #expect(try await bmc.forewarn("bmc", "enrol", "b").output.contains("bmc_identity="))
                #expect(try await bmc.forewarn("bmc", "doctor", "b").output.contains("as it is configured"))
                #expect(try await bmc.forewarn("test-fence", "b").code == 0)
                #expect(bmc.commands().isEmpty)
                #expect(try await bmc.forewarn("test-fence", "b", "--power-off", "b").code == 0)
                #expect(!bmc.isPoweredOn())
            }
        }
    }

    @Test(arguments: Case.allCases)
    func ofOpenIPMI(_ example: Case) async throws {
        try await BMCSimulator.withSimulator { bmc in
            try await example.run(
                Subject(
                    address: bmc.address, options: "cipher=3\nworkaround_flags=opensesspriv",
                    isPoweredOn: { bmc.isPoweredOn },
                    commands: {
                        bmc.chassisCalls.map(\.command).filter { $0.hasPrefix("set power ") }.map {
                            String($0.suffix(1))
                        }
                    }))
        }
    }

    @Test(
        .enabled("pyghmi cannot be had: python3-venv and PyPI are needed", { try await PyghmiBMC.isAvailable() }),
        arguments: Case.allCases)
    func ofPyghmi(_ example: Case) async throws {
        try await PyghmiBMC.with { bmc in
            try await example.run(
                Subject(
                    address: bmc.address, options: "cipher=3", isPoweredOn: { bmc.isPoweredOn },
                    commands: { bmc.commands }))
        }
    }
}
