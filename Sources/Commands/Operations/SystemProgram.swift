internal import Cluster
internal import LinuxAccess

/// Starts the programs in this machine's system directories, whatever the caller's PATH is.
enum SystemProgram {
    static let runner: SubprocessRunner = SubprocessRunner(
        directory: "/usr/sbin", home: Environment.value("HOME") ?? "/root", callDeadline: .seconds(120))

    static func path(of program: String) -> String? {
        ["/usr/sbin/", "/usr/bin/", "/sbin/"].map { $0 + program }.first(where: FileName.exists)
    }

    static func run(_ words: [String], input: [UInt8]? = nil, deadline: Duration? = nil) async -> CommandResult {
        guard let path: String = path(of: words[0]) else {
            return CommandResult(.notStarted("\(words[0]) is not installed."))
        }
        return await runner.run(path, Array(words.dropFirst()), input: input, deadline: deadline)
    }
}
