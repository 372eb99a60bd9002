internal import Cluster

/// Why Pacemaker fenced a node. Only the log of the scheduler that decided has it; the fencing history does not.
enum FencingCause {
    private static let logs: [String] = ["/var/log/pacemaker/pacemaker.log.1", "/var/log/pacemaker/pacemaker.log"]

    /// "Mar 04 09:10:01: peer is no longer part of the cluster".
    /// - Parameter completed: when the fencing ended. Not every fencing logs a cause, so an old line is another one's.
    static func find(of name: String, completed: Int64, in logs: [String] = logs) async -> String? {
        let phrase: String = " \(name) will be fenced: "
        let lines: [UInt8] = await SystemProgram.run(["grep", "-ahsF", "-e", phrase] + logs).output
        guard let line = String(decoding: lines, as: UTF8.self).split(separator: "\n").last,
            let found = line.firstRange(of: phrase)
        else { return nil }
        // The log has local time, without a year.
        let seconds: [UInt8] = await SystemProgram.run(["date", "--date=\(line.prefix(15))", "+%s"]).output
        guard let logged = Int64(String(decoding: seconds.dropLast(), as: UTF8.self)),
            (-2...300).contains(completed - logged)
        else { return nil }
        return "\(line.prefix(15)): \(line[found.upperBound...])"
    }
}
