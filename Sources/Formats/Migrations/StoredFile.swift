internal import Dispatch
internal import FoundationEssentials
internal import LinuxAccess
internal import Synchronization

/// A JSON file that one service keeps for itself. It is migrated when it is read, and replaced as a whole.
package final class StoredFile<Value: Codable & Sendable>: Sendable {
    package typealias Completion = @Sendable (StoredFileError?) -> Void

    private let format: StoredFormat
    private let path: String
    private let sizeLimit: Int
    /// Takes what the disk refuses, and exists only while it is newer than the file.
    private let runtimeCopy: StoredFile?
    private let queue: DispatchQueue = DispatchQueue(label: "forewarn.stored-file")
    private let waiting: Mutex<(value: Value, completions: [Completion])?> = Mutex(nil)
    /// No newer release has written what is there.
    private let isReplaceable: Atomic<Bool> = Atomic(false)

    /// - Parameter runtimeDirectory: kept across restarts and not across boots; nil keeps no copy.
    package init(_ format: StoredFormat, path: String, sizeLimit: Int = 32 << 20, runtimeDirectory: String? = nil) {
        (self.format, self.path, self.sizeLimit) = (format, path, sizeLimit)
        runtimeCopy = runtimeDirectory.map { StoredFile(format, copyOf: path, in: $0) }
    }

    package convenience init(_ format: StoredFormat, copyOf path: String, in runtimeDirectory: String) {
        self.init(format, path: "\(runtimeDirectory)/\(URL(filePath: path).lastPathComponent).unsaved")
    }

    /// For an owner that goes on without the content: a file that cannot be read is set aside, unless it is newer.
    package func load() -> (value: Value?, error: StoredFileError?) {
        let unsaved: (value: Value?, error: StoredFileError?)? = runtimeCopy?.load()
        if let value: Value = unsaved?.value {
            try? save(value)
            return (value, nil)
        }
        do {
            return (try read(), unsaved?.error)
        } catch {
            guard !error.isNewer, (try? FileName.rename(path, to: path + ".damaged", durable: false)) != nil else {
                return (nil, error)
            }
            return (nil, .damaged(path: path, isSetAside: true))
        }
    }

    /// Changes nothing. nil if there is no such file.
    package func read() throws(StoredFileError) -> Value? {
        let bytes: [UInt8]?
        do {
            bytes = try PrivateFile.read(path, limit: sizeLimit)
        } catch {
            throw .unavailable("\(error)")
        }
        guard let bytes else { return nil }
        do {
            return try format.decode(Value.self, from: bytes)
        } catch {
            guard case .newer(let number) = error else { throw .damaged(path: path, isSetAside: false) }
            throw .newer(path: path, format: number, known: format.current)
        }
    }

    /// Returns when the disk has it.
    package func save(_ value: Value) throws(StoredFileError) {
        try refuseNewer()
        do {
            try PrivateFile.replace(path, with: format.encode(value))
        } catch {
            throw .unavailable("\(error)", isKeptUntilReboot: (try? runtimeCopy?.save(value)) != nil)
        }
        runtimeCopy?.remove()
    }

    /// Saves on a queue of its own, so that a stalled disk delays nothing else. Only the newest value waits for it.
    package func saveInBackground(_ value: Value, then completion: @escaping Completion) {
        let isQueued: Bool = waiting.withLock { next in
            defer { next = (value, (next?.completions ?? []) + [completion]) }
            return next != nil
        }
        guard !isQueued else { return }
        queue.async { [self] in
            guard let next = waiting.withLock({ $0.take() }) else { return }
            var failure: StoredFileError?
            do throws(StoredFileError) { try save(next.value) } catch { failure = error }
            for completion in next.completions { completion(failure) }
        }
    }

    /// - Returns: nil once the disk has it.
    package func saveInBackground(_ value: Value) async -> StoredFileError? {
        await withCheckedContinuation { continuation in saveInBackground(value) { continuation.resume(returning: $0) } }
    }

    /// Blocks until the background saves have ended.
    package func flush() { queue.sync {} }

    package func remove() {
        if (try? refuseNewer()) != nil { try? FileName.remove(path) }
    }

    private func refuseNewer() throws(StoredFileError) {
        guard !isReplaceable.load(ordering: .relaxed) else { return }
        let number: Int = (try? PrivateFile.read(path, limit: sizeLimit)).map(StoredFormat.number) ?? 1
        guard number <= format.current else { throw .newer(path: path, format: number, known: format.current) }
        isReplaceable.store(true, ordering: .relaxed)
    }
}
