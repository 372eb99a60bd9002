internal import ReportFormats

/// Takes apart a log that several programs or hosts wrote to.
struct LogStreams {
    /// One process on one host. All members are empty for lines that only have a timestamp.
    private struct Writer: Hashable {
        var host: String = ""
        var program: String = ""
        var process: String = ""
    }

    private let passage: Passage
    /// Nearly all timestamps are followed by a program, so "node1 backup:" is not a label such as "Device Model:".
    private let isSyslog: Bool
    private var hosts: Set<String> = []

    /// nil if no line has a timestamp.
    init?(_ passage: Passage) {
        var (stamped, tagged) = (0, 0)
        var lastHost: Bytes = []
        for line in passage.text.rawLines {
            guard let prefix = LogPrefix(line) else { continue }
            stamped += 1
            if prefix.program != nil || prefix.isKernelStamp { tagged += 1 }
            guard prefix.isCertain, !prefix.isKernelStamp, let host = prefix.host, line[host] != lastHost else {
                continue
            }
            lastHost = line[host]
            // A machine logs as localhost until its name is set.
            if !lastHost.begins("localhost"), hosts.count < Section.limit { hosts.insert(Self.shortName(lastHost)) }
        }
        guard stamped > 0 else { return nil }
        self.passage = passage
        isSyslog = tagged * 10 >= stamped * 9
    }

    /// - Parameter read: runs the input stage on the messages of one writer.
    /// - Returns: the reports that programs printed into the log, and the remaining log of each host.
    func extract(read: (Passage) -> [Section]) -> (sections: [Section], rest: [Passage]) {
        var programs: Set<String> = []
        forEachLine { _, writer, message in
            guard let writer, !programs.contains(writer.program) else { return }
            if ReportMarkers.mayBelongToReport(message) { programs.insert(writer.program) }
        }
        guard !programs.isEmpty else { return ([], byHost(passage)) }
        var lineCounts: [Writer: Int] = [:]
        forEachLine { _, writer, _ in
            if let writer, programs.contains(writer.program) { lineCounts[writer, default: 0] += 1 }
        }
        // A script that calls logger(1) for every line has a new process id each time.
        func stream(of writer: Writer?) -> Writer? {
            guard let writer, let count = lineCounts[writer] else { return nil }
            return count > 1 ? writer : Writer(host: writer.host, program: writer.program)
        }
        var order: [Writer] = []
        var streams: [Writer: [UInt8]] = [:]
        forEachLine { _, writer, message in
            guard let key = stream(of: writer) else { return }
            if streams[key] == nil { order.append(key) }
            streams[key, default: []].append(line: message, of: passage.text)
        }
        var sections: [Section] = []
        var extracted: Set<Writer> = []
        for key in order where extracted.count < Section.limit {
            guard let text = streams.removeValue(forKey: key),
                text[...].rawLines.contains(where: ReportMarkers.mayBelongToReport)
            else { continue }
            let found = read(Passage(text: Self.restored(text)[...], host: key.host.isEmpty ? passage.host : key.host))
            guard
                found.contains(where: {
                    $0.format != nil && $0.format != KernelLog.self && !ReportMarkers.isUnrelatedTable($0)
                })
            else { continue }
            sections += found
            extracted.insert(key)
        }
        guard !extracted.isEmpty else { return ([], byHost(passage)) }
        var rest: [UInt8] = []
        forEachLine { line, writer, _ in
            if !(stream(of: writer).map(extracted.contains) ?? false) { rest.append(line: line, of: passage.text) }
        }
        return (sections, byHost(passage.with(rest)))
    }

    /// The writer is nil for lines that cannot be part of a wrapped report.
    private func forEachLine(_ body: (_ line: Bytes, _ writer: Writer?, _ message: Bytes) -> Void) {
        var writer: Writer?
        var width = 0
        for line in passage.text.rawLines {
            if let prefix = LogPrefix(line) {
                if let program = prefix.program, prefix.isCertain || isSyslog {
                    let name = line[program].string
                    width = prefix.afterTag - line.startIndex
                    writer =
                        KernelLine.isLogOnly(program: name)
                        ? nil
                        : Writer(
                            host: prefix.host.map { Self.shortName(line[$0]) } ?? "", program: name,
                            process: line[program.upperBound..<prefix.afterTag].trimmed.string)
                } else {
                    width = prefix.afterStamp - line.startIndex
                    writer = prefix.isKernelStamp ? nil : Writer()
                }
            } else if !line.prefix(width).allSatisfy(\.isBlank) {
                // Only indented lines continue a message of the journal.
                writer = nil
            }
            body(line, writer, line.dropFirst(width))
        }
    }

    /// Keeps "link up" on one host from ending "link down" on another.
    private func byHost(_ log: Passage) -> [Passage] {
        guard hosts.count > 1 else { return [log] }
        var streams: [String: [UInt8]] = [:]
        var host = ""
        for line in log.text.rawLines {
            if let prefix = LogPrefix(line) {
                let name = Self.shortName(line[prefix.afterStamp...].prefix { $0.isNameByte })
                if hosts.contains(name) { host = name }
            }
            streams[host, default: []].append(line: line, of: log.text)
        }
        return streams.sorted { $0.key < $1.key }.map { log.with($0.value, host: $0.key.isEmpty ? nil : $0.key) }
    }

    /// The host of a log that only one has written to.
    static func host(of log: Bytes) -> String? {
        for line in log.rawLines {
            guard let prefix: LogPrefix = LogPrefix(line), prefix.isCertain, !prefix.isKernelStamp,
                let host: Range<Int> = prefix.host, !line[host].begins("localhost")
            else { continue }
            return shortName(line[host])
        }
        return nil
    }

    private static func shortName(_ host: Bytes) -> String {
        (host.first?.isDigit == true ? host : host.prefix { $0 != UInt8(ascii: ".") }).string
    }

    /// rsyslog escapes tabs and newlines, and the journal drops empty lines, one of which ends smartctl's table.
    private static func restored(_ text: [UInt8]) -> [UInt8] {
        [("#011", "\t"), ("#012", "\n"), ("\nSMART Error Log", "\n\nSMART Error Log")].reduce(text) {
            SavedText.replacing($1.0, with: $1.1, in: $0)
        }
    }
}
