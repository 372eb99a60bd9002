package import HealthModel

/// The kernel's log in any dress (dmesg, journalctl, syslog), with what smartd, mdadm, mcelog and vendors' agents write
/// beside it. Lines are read in their order: "link is up" ends "link is down".
package enum KernelLog: ForeignFormat {
    package static let name = "a kernel log"

    package static func recognises(_ document: ForeignDocument) -> Bool {
        guard document.isText, document.tree.isEmpty, !document.looksLikeJSON else { return false }
        return document.head.contains { isLogLine(Array($0.utf8)[...]) }
    }

    package static func readings(_ document: ForeignDocument) throws(ForeignFormatError) -> [Reading] {
        var reader: Reader = Reader()
        reader.read(document)
        return reader.finish()
    }

    /// Takes a log in consecutive pieces.
    package struct Reader {
        private var report: KernelLogReport = KernelLogReport()
        private var doubts: [Reading] = []

        package init() {}

        package mutating func read(_ document: ForeignDocument) {
            var lines = UnwrappedLines(document)
            while let line = lines.next() {
                report.lineCount += 1
                if KernelLine.isNoText(line) { report.unread.add(String(decoding: line.prefix(80), as: UTF8.self)) }
                guard let message = KernelLine(line) else { continue }
                if message.has("linux version ") { report.booted() }
                if report.holdsFirmwareRecord(message) { continue }
                if KernelPools.read(message, into: &report) { continue }
                if KernelGPUs.read(message, into: &report) || KernelCardHeat.read(message, into: &report) { continue }
                if KernelSign.read(message, into: &report) { continue }
                KernelDrives.read(message, into: &report)
                KernelArrays.read(message, into: &report)
                KernelMemory.read(message, into: &report)
                KernelLinks.read(message, into: &report)
                KernelSystem.read(message, into: &report)
            }
            if doubts.isEmpty { doubts = Doubts.readings(of: document, isCut: document.unfinishedLine != nil) }
        }

        package mutating func finish() -> [Reading] {
            report.endFirmwareRecord()
            return report.readings + doubts
        }
    }

    /// "Jun 11 06:51:39 node kernel: [  725.79] ...", "[  725.79] ...", "<4>[ 12.0]", or words that only a kernel says.
    static func isLogLine(_ line: Bytes) -> Bool {
        if hasLogPrefix(line) || hasKernelWords(line) { return true }
        // Syslog without a regular program name: "Mar  4 09:00:10 node1 -- MARK --".
        guard line.first?.isLetter == true, let prefix = LogPrefix(line) else { return false }
        return line[prefix.afterStamp...].trimmed.has(" ")
    }

    package static func hasLogPrefix(_ line: Bytes) -> Bool {
        LogPrefix(line).map { $0.isKernelStamp || $0.program != nil } ?? false
    }

    /// Identifies a log whose timestamps are missing (`dmesg -t`, `journalctl -o cat`) or of an unknown form.
    package static func hasKernelWords(_ line: Bytes) -> Bool { kernelWords.occurs(in: line) }

    private static let kernelWords: PhraseSet = PhraseSet([
        " kernel: ", "smartd[", "Linux version ", "[Hardware Error]", "Hardware event. This is not a", "EDAC MC",
        "blk_update_request:", " error, dev ", "Buffer I/O error on", "Sense Key : ", "EXT4-fs (", "EXT4-fs error",
        "XFS (", "BTRFS error (", "md/raid", "NIC Link is ", "exception Emask", "nvme nvme", "PCIe Bus Error:",
        "Server Administrator: ", "zio pool=", "mpt3sas_cm", "Unit Hang", "NETDEV WATCHDOG", "hard resetting link",
        "device-mapper: ", "BERT: ", "NVRM: ", "amdgpu 0000:", "mlx5_core 0000:", "ixgbe 0000:", "bnxt_en 0000:",
        "i40e 0000:", " @ LBA ",
    ])
}

/// What the log says of each component so far.
struct KernelLogReport {
    var lineCount = 0
    /// Lines that are no text.
    var unread = UnreadRows()
    /// Lines of vendors' agents, with a severity by their words.
    var agentLines: [SeverityLog.Line] = []
    private(set) var parts: [Measurement] = []
    private var places: [ComponentKind: [String: Int]] = [:]
    /// The log shows the start of the kernel.
    var hasBoot: Bool = false
    /// Links that have had a carrier since then.
    var linksSinceBoot: Set<String> = []
    /// A single line of the running kernel, without the lines before it.
    var isLive: Bool = false
    /// How often each drive or adapter has announced a reset since then. It does so once whenever it is powered on.
    var resetNotices: [String: Int] = [:]
    /// Members of a bond, or paths of a multipath map, that are down now.
    var downMembers: [String: Set<String>] = [:]
    /// ATA devices that are gone now ("ata2.01:"), by port.
    var offlineDevices: [String: Set<String>] = [:]
    var context: KernelLogContext = KernelLogContext()

    mutating func booted() {
        endFirmwareRecord()
        (hasBoot, linksSinceBoot, resetNotices, context) = (true, [], [:], KernelLogContext())
        for place in places[.gpu, default: [:]].values { parts[place].unsay(.deviceFailed) }
    }

    /// - Returns: whether the line belongs to a firmware record, which is evaluated when it ends.
    mutating func holdsFirmwareRecord(_ line: KernelLine) -> Bool {
        if context.record?.add(line) == true { return true }
        // Other messages may come between the lines of a record.
        guard line.has("[hardware error]") else { return false }
        endFirmwareRecord()
        guard FirmwareRecord.starts(line) else { return false }
        context.record = FirmwareRecord()
        return context.record?.add(line) == true
    }

    mutating func endFirmwareRecord() {
        let record: FirmwareRecord? = context.record.take()
        record?.write(to: &self)
    }

    mutating func change(
        _ kind: ComponentKind, _ id: String, name: String? = nil, because line: KernelLine,
        _ body: (inout Measurement) -> Void
    ) {
        let place = places[kind]?[id] ?? parts.count
        if place == parts.count {
            guard place < 50_000 else { return unread.add(line.text) }
            places[kind, default: [:]][id] = place
            parts.append(Measurement(component: Component(kind, id: id, name: name)))
        }
        body(&parts[place])
        parts[place].note(line.text)
    }

    var readings: [Reading] {
        // The log itself is judged, so that one without bad news is healthy and not nothing.
        var log = Measurement(
            component: Component(.kernel, id: "kernel-log", name: "kernel log"),
            quantities: [Quantity(.logEntries, Double(lineCount), .count)], states: [.working])
        if let sentence = unread.sentence {
            log.condition = .garbled
            log.message = sentence
        }
        let agents = agentLines.isEmpty ? [] : SeverityLog(entries: agentLines).readings.dropFirst()
        return ([log] + parts).map { Reading.measurement($0) } + agents
    }
}
