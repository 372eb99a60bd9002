internal import AgentCore
internal import HealthModel
package import HealthPolicy
internal import HealthStore
internal import ServiceLifecycle

/// Where the drives' days are kept. A call returns when they are on the device, or throws a sentence for a person.
package protocol DriveHistoryStore: Sendable {
    /// nil if there are none yet.
    func load() async throws -> DriveLedger?
    func save(_ ledger: DriveLedger) async throws
}

/// Keeps the drives' days across a restart, beside the decision loop and never in its way: a disk that takes its time
/// delays a file that nothing is decided by.
package actor DriveHistoryKeeper: Service {
    /// A daemon that dies loses at most what came within this time, and files it again when it is read again.
    static let period = Duration.seconds(60)

    private let loop: AgentRuntime
    private let store: any DriveHistoryStore
    /// Of the ledger that is on the device.
    private var saved = 0

    package init(loop: AgentRuntime, store: any DriveHistoryStore) {
        self.loop = loop
        self.store = store
    }

    /// Gives the loop what was kept. To be called before the first report comes in.
    package func restore() async {
        do {
            guard let ledger = try await store.load() else { return }
            saved = ledger.revision
            await loop.send(.driveHistoryRestored(ledger))
        } catch {
            await loop.setAlarm(.driveHistoryUnreadable, "\(error)")
        }
    }

    package func saveIfChanged() async {
        let ledger = await loop.read { machine, _ in machine.assessor.driveLedger }
        guard ledger.revision != saved else { return }
        do {
            try await store.save(ledger)
            saved = ledger.revision
            await loop.setAlarm(.driveHistoryUnwritable, nil)
        } catch {
            await loop.setAlarm(.driveHistoryUnwritable, "\(error)")
        }
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                // Only a cancelled sleep throws: the loop's condition ends it.
                try? await Task.sleep(for: DriveHistoryKeeper.period)
                await self.saveIfChanged()
            }
        }
    }
}

extension DriveHistoryFile: DriveHistoryStore {}
