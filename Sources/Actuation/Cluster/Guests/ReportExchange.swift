internal import FoundationEssentials
internal import HealthModel

/// Exchanges guest reports through private attrd attributes, which never reach the CIB or start a transition.
struct ReportExchange: Sendable {
    static let heartbeat: Duration = .seconds(6)
    static let timeToLive: Duration = .seconds(20)
    /// Below the 128 KiB limits of one argument and one Pacemaker message, even with XML escapes.
    static let sizeLimit: Int = 56 * 1024

    private struct Entry: Sendable {
        var text: String?
        var status: HypervisorStatus?
        /// The status was written after this instant. nil until it is seen to change: attrd outlives the writer.
        var writtenAfter: MonotonicInstant?
        var inventory: GuestInventory = GuestInventory()
        var digest: String?
    }

    private let slowdown: Double
    private let runner: any CommandRunner
    private var entries: [String: Entry] = [:]
    private var readAt: MonotonicInstant?
    private var writtenAt: MonotonicInstant?

    init(runner: any CommandRunner, slowdown: Double) {
        self.slowdown = slowdown

        self.runner = runner
    }

    /// By node; nil before the first read.
    func reports(at now: MonotonicInstant) -> [String: GuestReport]? {
        guard readAt != nil else { return nil }
        return entries.mapValues { entry in
            let isRecent = entry.writtenAfter.map { $0.age(at: now) < Self.timeToLive * slowdown } ?? false
            return GuestReport(
                status: entry.status ?? HypervisorStatus(), inventory: entry.inventory,
                isCurrent: isRecent && entry.status != nil)
        }
    }

    /// A node keeps its entry when attrd loses its attribute, so the report expires instead of vanishing.
    mutating func read(at now: MonotonicInstant) async throws(ClusterError) {
        let texts = try await query(HypervisorStatus.attribute)
        for (node, text) in texts where entries[node]?.text != text {
            entries[node, default: Entry()].text = text
            entries[node]?.status = Self.decode(text)
            entries[node]?.writtenAfter = readAt
        }
        for node in entries.keys where texts[node] == nil { entries[node]?.digest = nil }
        readAt = now
        guard texts.keys.contains(where: { entries[$0]?.digest != entries[$0]?.status?.inventory }) else { return }
        for (node, text) in try await query(GuestInventory.attribute) {
            entries[node]?.inventory = Self.decode(text) ?? GuestInventory()
            entries[node]?.digest = ShortDigest.of(text)
        }
    }

    /// Writes what differs from the last read, so a write that attrd lost is repeated.
    mutating func publish(_ report: GuestReport, as node: String, at now: MonotonicInstant) async throws(ClusterError) {
        var status = report.status
        var inventory = Self.encode(report.inventory)
        if inventory.utf8.count > Self.sizeLimit {
            inventory = Self.encode(GuestInventory())
            let text = "its guest report exceeds \(Self.sizeLimit) bytes"
            status.failure = status.failure ?? LibvirtFailure(isDown: false, text: text)
        }
        status.inventory = ShortDigest.of(inventory)
        status.stamp = .random(in: 0 ... .max)
        let isChanged = entries[node]?.digest != status.inventory
        if isChanged { try await write(inventory, to: GuestInventory.attribute) }
        let isDue = writtenAt.map { $0.age(at: now) >= Self.heartbeat * slowdown } ?? true
        guard isChanged || isDue || entries[node]?.status?.failure != status.failure else { return }
        try await write(Self.encode(status), to: HypervisorStatus.attribute)
        writtenAt = now
    }

    private func query(_ name: String) async throws(ClusterError) -> [String: String] {
        let command = PacemakerCommand(.attrdUpdater, ["-Q", "-A", "-n", name, "--output-as=xml"])
        return try StatementReading.parse(await runner.run(command), named: name)
    }

    private func write(_ text: String, to name: String) async throws(ClusterError) {
        try await runner.succeed(PacemakerCommand(.attrdUpdater, ["-n", name, "-U", text, "-p"]))
    }

    /// JSON in ASCII, because Pacemaker's XML writer does not preserve other characters.
    private static func encode(_ value: some Encodable) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let text = String(decoding: (try? encoder.encode(value)) ?? Data(), as: UTF8.self)
        guard text.utf8.contains(where: { $0 > 0x7E }) else { return text }
        return text.utf16.map { unit -> String in
            if unit < 0x7F { return String(Unicode.Scalar(UInt8(unit))) }
            return "\\u" + String(0x10000 + Int(unit), radix: 16).dropFirst()
        }.joined()
    }

    private static func decode<Value: Decodable>(_ text: String) -> Value? {
        try? JSONDecoder().decode(Value.self, from: Data(text.utf8))
    }
}
