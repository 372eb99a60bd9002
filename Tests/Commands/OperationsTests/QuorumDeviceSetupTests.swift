import Cluster
import LinuxAccess
import Testing

@testable import Operations

@Suite struct QuorumDeviceSetupTests {
    @Test(arguments: [true, false]) func aDeviceStaysOnlyIfItVotes(votes: Bool) async throws {
        var last: [String] = []
        let run: ProgramRunner = ProgramRunner(result: { command, _ in
            last = command
            return CommandResult(.exited(code: 0))
        })
        let device: QuorumDeviceSetup = QuorumDeviceSetup(
            host: "127.0.0.1", run: run, votes: { votes }, isConfigured: { true }, patience: .zero)
        let outcome: Void? = try? await device.add(members: []) { _ in nil }
        #expect((outcome != nil) == votes)
        #expect(last == (votes ? device.command : ["pcs", "quorum", "device", "remove"]))
    }

    @Test func unsuitableHostsAreRefused() async throws {
        let cib: CIBReading = try await SavedPair.enrolled().read()
        let device: QuorumDeviceSetup = QuorumDeviceSetup(
            host: "127.61.0.1", run: ProgramRunner(isInstalled: { _ in true }), votes: { true }, port: 1)
        func isNeeded(_ file: String) async throws -> Bool {
            try await device.isNeeded(cib: cib, corosync: CorosyncSection(file), sbd: nil)
        }
        #expect(try await !isNeeded("quorum {\ndevice {\nnet {\nhost: 127.61.0.1\n}\n}\n}"))
        await expectError("already has") { try await isNeeded("quorum {\ndevice {\nnet {\nhost: other\n}\n}\n}") }
        await expectError("node of this cluster") {
            try await isNeeded("nodelist {\nnode {\nring0_addr: 127.61.0.1\n}\n}")
        }
        await expectError("does not answer") { try await isNeeded("") }
    }
}
