import HealthModel
import HealthTestKit
import Synchronization
import Testing

@testable import Operations

/// Each repair with a kill, a full disk and the loss of its source at every command, judged by the files that it leaves.
@Suite struct RepairPlanTests {
    private func repair(_ scripted: ScriptedCopy, consents: Bool = true) async throws {
        let repair = CopyRepair(
            copy: scripted.copy, site: scripted.host, consent: Consent(say: { _ in }, isGiven: { _, _ in consents }),
            say: { _ in }, watchInterval: .milliseconds(5))
        if try await repair.finishSwap() { return }
        if !scripted.copy.isIncomplete { try await scripted.host.keepStopped(false) }
        let isRepaired = owners(scripted) == ["new"] && !scripted.copy.isIncomplete && !scripted.copy.isLocked
        if !isRepaired { _ = try await repair.run(scripted.situation) }
    }

    /// Whose data the files in the data directory hold.
    private func owners(_ scripted: ScriptedCopy) -> Set<String> {
        let files = scripted.tree.files(in: "data")
        return Set(scripted.dataFiles.map { files[$0] ?? "missing" })
    }

    /// A rewind discards with consent. Every other repair keeps the old files, or the transactions that only they had.
    private func keepsOldData(_ scripted: ScriptedCopy) -> Bool {
        let all = scripted.tree.files(in: "")
        return scripted.repair == .rewind || all.values.contains(ScriptedCopy.discarded)
            || scripted.dataFiles.allSatisfy { file in all.contains { $0.key.hasSuffix(file) && $0.value == "old" } }
    }

    @Test(arguments: ScriptedCopy.Repair.allCases, InterruptedHost.Fault.allCases)
    func anInterruptedRepairIsSafeAndEndsWhenRepeated(kind: ScriptedCopy.Repair, fault: InterruptedHost.Fault)
        async throws
    {
        var failures = 0
        for point in 1... {
            let scripted = try ScriptedCopy(kind)
            scripted.host.state.withLock { $0.plan = (fault, point) }
            do { try await repair(scripted) } catch { failures += 1 }
            let hasStruck = scripted.host.state.withLock { $0.fault.take() != nil }
            scripted.host.state.withLock { $0.plan = nil }

            let isWhole = owners(scripted) == ["old"] || owners(scripted) == ["new"]
            #expect(isWhole || scripted.copy.isIncomplete, "at \(point), a mixed copy is not marked")
            if scripted.copy.isIncomplete { #expect(await scripted.copy.promotionObstacle() != nil, "at \(point)") }
            #expect(keepsOldData(scripted), "at \(point), data is lost")

            try await repair(scripted)
            let files = scripted.tree.files(in: "data")
            #expect(owners(scripted) == ["new"] && files[ScriptedCopy.ownFile] == "own", "after \(point): \(files)")
            #expect(!scripted.copy.isIncomplete && !scripted.copy.isLocked, "after \(point)")
            #expect(!scripted.host.state.withLock(\.isBanned) && keepsOldData(scripted), "after \(point)")
            guard hasStruck else { break }
        }
        #expect(failures >= 5, "the fault hardly ever ended the repair")
    }

    @Test(arguments: ScriptedCopy.Repair.allCases) func aRefusalChangesNothing(kind: ScriptedCopy.Repair) async throws {
        let scripted = try ScriptedCopy(kind)
        let before = scripted.tree.files(in: "")
        await #expect(throws: OperationsError.self) { try await repair(scripted, consents: false) }
        #expect(scripted.tree.files(in: "") == before && !scripted.host.state.withLock(\.isBanned))
    }

    @Test func aRebuildLeavesNoOldLogAndStoresThePrimarysGeneration() async throws {
        let scripted = try ScriptedCopy(.mariaDB)
        try await repair(scripted)
        #expect(scripted.tree.files(in: "logs").isEmpty && scripted.tree.files(in: "data/forewarn-rebuild").isEmpty)
        #expect(scripted.copy.generation == InterruptedHost.generation)
    }

    @Test func transactionsThatHaveExpiredFromTheLogDoNotCountAsSaved() {
        let log = DiscardedLog(index: "", server: 1, own: GTID.list("0-1-30,0-2-9,1-1-4"), primary: GTID.list("0-1-20"))
        #expect(log.text == "after 0-1-20, up to 0-1-30; up to 1-1-4")
        #expect(log.isWhole(after: GTID.list("0-1-20,0-2-99")))
        #expect(!log.isWhole(after: GTID.list("0-1-21")) && !log.isWhole(after: GTID.list("1-1-1")))
    }
}
