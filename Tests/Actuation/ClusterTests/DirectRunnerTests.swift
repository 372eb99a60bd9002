import Dispatch
import Synchronization
import Testing

@testable import Cluster

/// The drill `idle` proves that real daemons accept the messages.
struct DirectRunnerTests {
    struct Commands: CommandRunner {
        static let result = CommandResult(.exited(code: 102))
        func run(_ command: PacemakerCommand) async -> CommandResult { Self.result }
    }

    static let write = PacemakerCommand(.attrdUpdater, ["-n", "forewarn-agent", "-U", "{}", "-p"])

    @Test func aQueryReadsLikeTheCommand() async throws {
        let runner = DirectRunner(commands: Commands(), patience: .seconds(600)) { _, _ in
            XMLTree(
                "reply", ["t": "attrd", "subt": "query", "attr_name": "forewarn-agent"],
                [XMLTree("node", ["attr_host": "a", "attr_value": "\"<&"]), XMLTree("node", ["attr_host": "b"])])
        }
        #expect(try await StatementReading.read(with: runner) == ["a": "\"<&"])
    }

    @Test(arguments: [StatementReading.command, CIBReading.headCommand, write])
    func afterARefusalTheCommandRuns(command: PacemakerCommand) async {
        let calls = Mutex(0)
        let runner = DirectRunner(commands: Commands(), patience: .seconds(600)) { _, _ in
            calls.withLock { $0 += 1 }
            return XMLTree("ack", ["status": "76"])
        }
        for _ in 0..<2 { #expect(await runner.run(command) == Commands.result) }
        #expect(calls.withLock { $0 } == 1)
    }

    @Test func aHungLibraryDoesNotHoldTheCaller() async {
        let release = DispatchSemaphore(value: 0)
        let runner = DirectRunner(commands: Commands(), patience: .milliseconds(10)) { _, _ in
            release.wait()
            return nil
        }
        #expect(await runner.run(Self.write) == Commands.result)
        release.signal()
    }

    @Test func anAttributeThatReachesTheCIBIsLeftToTheCommand() {
        #expect(DirectRequest(PacemakerCommand(.attrdUpdater, ["-n", "forewarn-level", "-U", "0"])) == nil)
    }
}
