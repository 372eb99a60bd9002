internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Tells the last primary's data directory from a backup that was taken during the same term, which has the same generation.
///
/// The primary counts in a file beside its data, and shares each count once it is on disk. The other copies store it too,
/// so none has a higher count than the primary's real directory, even after a power cut.
struct CopyHeartbeat {
    struct Beat: Equatable {
        let count: UInt64
        let generation: Generation

        var text: String { "\(count) \(generation.text)" }

        /// Whether the copy with `own` has gone back in time.
        func outranks(_ own: Beat?) -> Bool { own.map { $0.generation != generation || $0.count < count } ?? true }
    }

    static let fileName: String = "forewarn-heartbeat"

    let copy: any DatabaseCopy
    let record: SuccessionRecord
    let node: String
    let cluster: ClusterAccess

    private var file: String { "\(copy.dataDirectory)/\(Self.fileName)" }
    private var attribute: String { "\(copy.id)-heartbeat" }

    private var stored: Beat? {
        (try? PrivateFile.read(file, limit: 1 << 16)).flatMap { Beat(text: String(decoding: $0, as: UTF8.self)) }
    }

    /// At a monitor.
    func advance() async throws {
        guard let primary: String = record.primary, let generation: Generation = record.succession.generation,
            generation.primary == primary, copy.hasData, !copy.isIncomplete
        else { return }
        let next: Beat? =
            primary == node
            ? Beat(count: (stored?.count ?? 0) &+ 1, generation: generation)
            : try await cluster.shared(attribute)[primary].flatMap(Beat.init)
        guard let next, next != stored else { return }
        try await copy.user.write(next.text + "\n", to: file)
        try await announce()
    }

    /// At a probe. Pacemaker starts no copy before it has probed all.
    func announce() async throws { try await cluster.share(attribute, stored?.text) }

    /// A backup loses its generation, and with it the right to start as the last primary.
    func exposeBackup() async throws {
        guard !record.hasPrimary, let generation: Generation = copy.generation, generation.primary == node else {
            return
        }
        let others: [Beat] = try await cluster.shared(attribute).filter { $0.key != node }.values.compactMap(Beat.init)
        guard others.contains(where: { $0.generation == generation && $0.outranks(stored) }) else { return }
        try await copy.user.remove(["\(copy.dataDirectory)/\(type(of: copy).generationFile)"])
    }
}

extension CopyHeartbeat.Beat {
    init?(text: String) {
        let words: [Substring] = text.split(separator: " ", maxSplits: 1)
        guard words.count == 2, let count = UInt64(words[0]), let generation = Generation(text: String(words[1])) else {
            return nil
        }
        self.init(count: count, generation: generation)
    }
}
