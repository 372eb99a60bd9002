package import AgentCore
internal import FoundationEssentials
internal import HealthPolicy
package import HealthStore
internal import LinuxAccess
internal import Migrations

/// The decision state in its fixed file. A file that cannot be opened for writing is read all the same, and tried again
/// with every save; meanwhile the state is kept in a copy under /run.
package actor StateFileStore: AgentStateStore {
    /// How long a save waits for the disk. Decisions and commands wait for a save.
    static let patience: Duration = .seconds(20)

    private let path: String
    private let copy: StoredFile<AgentState>?
    /// The file was gone at the start, although a daemon has run here before.
    private let wasMissing: Bool
    private var file: DecisionStateFile?
    /// It could not be opened when it was to be read.
    private var isUnread = false
    private var wasLoaded: Bool = false
    /// Something else had its name then. A person will put the state back, so nothing is made or saved there any more.
    private var foreign: DecisionStateError?
    /// The numbers of the newest write that has begun, has ended, and has been given up.
    private var writes: (begun: Int, ended: Int, overdue: Int) = (0, 0, 0)

    /// - Parameter runtimeDirectory: kept across restarts and not across boots; nil keeps no copy.
    /// - Throws: `DecisionStateError` with `.inUse`: two daemons on one state would each spend the whole budget.
    package init(path: String, runtimeDirectory: String? = Environment.value("RUNTIME_DIRECTORY"))
        throws(DecisionStateError)
    {
        self.path = path
        copy = runtimeDirectory.map { StoredFile(.decisionState, copyOf: path, in: $0) }
        let journal: String = URL(filePath: path).deletingLastPathComponent().appending(path: "journal").path
        wasMissing = !FileName.exists(path) && FileName.exists(journal)
        // An empty file would pass for that of a new node, so the first save makes it.
        guard !wasMissing else { return }
        do {
            file = try DecisionStateFile(path: path)
        } catch  where error.code != .inUse {
            file = nil
        }
    }

    package func load() async throws -> AgentState? {
        let unsaved: (value: AgentState?, error: StoredFileError?)? = copy?.load()
        var state: AgentState
        if let newest: AgentState = unsaved?.value {
            (state, wasLoaded) = (newest, true)
        } else if let error: StoredFileError = unsaved?.error {
            state = try await loadFile() ?? AgentState()
            state.loss = "\(error) Moves, latched findings and holds since \(path) was last written are unknown"
        } else {
            return try await loadFile()
        }
        try? await save(state)
        return state
    }

    private func loadFile() async throws -> AgentState? {
        if wasMissing { throw DecisionStateError(missing: path) }
        isUnread = true
        let state: AgentState?
        do {
            let file = try opened()
            isUnread = false
            state = try await file.load()
        } catch let error as DecisionStateError {
            if error.code == .foreign { foreign = error }
            guard error.code == .unavailable, error.underlying?.isPermissionDenied != true,
                let stored: [UInt8] = try? PrivateFile.read(path, limit: DecisionStateSnapshot.size)
            else { throw error }
            do throws(DecisionStateError) {
                state = try DecisionStateSnapshot.decode(stored, of: path)
            } catch let unusable {
                throw unusable.code == .newerVersion ? unusable : error
            }
            isUnread = false
        }
        wasLoaded = true
        return state
    }

    /// - Throws: `KeptUntilReboot` if only the runtime copy has it.
    package func save(_ state: AgentState) async throws {
        do {
            try await writeInTime(state)
            copy?.remove()
        } catch let error as DecisionStateError where error.code == .unavailable && !isUnread {
            throw (try? copy?.save(state)) != nil ? KeptUntilReboot(cause: error) : error
        }
    }

    /// A write to a hung disk cannot be cancelled. Until it ends, no other begins.
    private func writeInTime(_ state: AgentState) async throws {
        guard writes.ended >= writes.overdue else { throw DecisionStateError(unanswered: path) }
        writes.begun += 1
        let (number, ended): (Int, WakeSignal) = (writes.begun, WakeSignal())
        let task: Task<Void, any Error> = Task {
            defer {
                writes.ended = max(writes.ended, number)
                ended.fire()
            }
            try await write(state)
        }
        await ended.wait(atMost: Self.patience)
        guard writes.ended >= number else {
            writes.overdue = number
            throw DecisionStateError(unanswered: path)
        }
        try await task.value
    }

    private func write(_ state: AgentState) async throws {
        // Writes to a deleted file succeed, and are lost.
        if wasLoaded, !FileName.exists(path) { file = nil }
        let file = try opened()
        if isUnread {
            try await file.requireNothingToLose()
            isUnread = false
        }
        do {
            try await file.save(state)
        } catch {
            // What was decided guards the pair; the ledger is for people, and gives way.
            var lean = state
            guard error.code == .tooLarge, lean.ledger?.forgetEntries() == true else { throw error }
            try await file.save(lean)
        }
    }

    private func opened() throws -> DecisionStateFile {
        if let file { return file }
        if let foreign { throw foreign }
        let fresh = try DecisionStateFile(path: path)
        file = fresh
        return fresh
    }
}
