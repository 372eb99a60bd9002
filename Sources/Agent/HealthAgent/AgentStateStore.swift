package import AgentCore
internal import FoundationEssentials
internal import HealthStore
internal import LinuxAccess

/// Where the state is kept. `save` returns when it is on the device.
package protocol AgentStateStore: Sendable {
    /// nil if there is none yet.
    func load() async throws -> AgentState?
    func save(_ state: AgentState) async throws
}

/// The disk refused a save, but the state will survive a restart of the daemon.
struct KeptUntilReboot: Error {
    let cause: DecisionStateError
}

extension AgentStateStore {
    func read() async -> StoredState {
        do {
            return try await load().map(StoredState.loaded) ?? StoredState.none
        } catch {
            return .unreadable(error: describe(error), damage: (error as? DecisionStateError).flatMap(damage))
        }
    }

    func write(_ state: AgentState) async -> Reply {
        do {
            try await save(state)
            return .saved
        } catch let kept as KeptUntilReboot {
            return .failed(RequestFailure(code: StatePersistence.keptUntilReboot, message: describe(kept.cause)))
        } catch {
            return .failed(RequestFailure(code: "state", message: describe(error)))
        }
    }

    private func damage(_ error: DecisionStateError) -> StateDamage? {
        let isWrittenOver: Bool = [.damaged, .undecodable, .missing].contains(error.code)
        let isForbidden: Bool =
            error.underlying?.isPermissionDenied == true && FileManager.default.fileExists(atPath: error.path)
        guard isWrittenOver || isForbidden || [.newerVersion, .foreign].contains(error.code) else { return nil }
        return StateDamage(
            reason: "\(describe(error)) Earlier moves, latched findings and holds are unknown",
            isWrittenOver: isWrittenOver)
    }

    private func describe(_ error: any Error) -> String {
        guard let known = error as? DecisionStateError, known.code == .unavailable,
            let advice = known.underlying?.advice(for: known.path)
        else { return "\(error)" }
        return "\(error) \(advice)"
    }
}
