internal import AgentAPI
internal import Glibc
internal import LinuxAccess
internal import TerminalText

/// Setup's dialogue. Without a terminal nothing is asked, and every answer is nil or no.
struct Console {
    let output: ResultOutput = ResultOutput()
    let isInteractive: Bool = isatty(STDIN_FILENO) == 1

    func say(_ text: String, label: String = "") {
        for line in Terminal.standardOutput.paragraph(text, label: label) { output.line(line) }
    }

    /// Runs a command that needs root, and returns its exit code.
    func run(_ name: String, _ body: () async throws -> Int32) async -> Int32 {
        do {
            try LocalNode.requireRoot(for: name)
            return output.end(try await body(), program: "forewarn")
        } catch {
            let failure: APIError? = error as? APIError
            StandardStream.error.line("forewarn: \(failure?.message ?? "\(error)")".withoutControls)
            return failure.map { CommandOutcome($0).rawValue } ?? 1
        }
    }

    func list(_ title: String, _ lines: [String]) {
        guard !lines.isEmpty else { return }
        output.line(title)
        for line in lines { output.line("  " + line.withoutControls) }
    }

    /// The words of the answer.
    func ask(_ question: String) -> [String] {
        String(decoding: answer(to: question), as: UTF8.self).split { $0.isWhitespace || $0 == "," }.map(String.init)
    }

    func confirms(_ question: String) -> Bool { ["y", "yes"].contains(ask("\(question) [y/N]").first?.lowercased()) }

    func askPassword(_ question: String) -> Secret? {
        var normal = termios()
        guard tcgetattr(STDIN_FILENO, &normal) == 0 else { return nil }
        var silent = normal
        silent.c_lflag = (silent.c_lflag & ~tcflag_t(ECHO)) | tcflag_t(ECHONL)
        let previous = signal(SIGINT) { number in
            var state = termios()
            tcgetattr(STDIN_FILENO, &state)
            state.c_lflag |= tcflag_t(ECHO)
            tcsetattr(STDIN_FILENO, TCSANOW, &state)
            _exit(128 + number)
        }
        defer { signal(SIGINT, previous) }
        tcsetattr(STDIN_FILENO, TCSANOW, &silent)
        defer { tcsetattr(STDIN_FILENO, TCSANOW, &normal) }
        var bytes = answer(to: question)
        defer { bytes.withUnsafeMutableBytes(Secret.wipe) }
        return bytes.isEmpty ? nil : Secret(bytes: bytes)
    }

    private func answer(to question: String) -> [UInt8] {
        guard isInteractive else { return [] }
        let prompt = Array("\(question.withoutControls): ".utf8)
        _ = write(STDERR_FILENO, prompt, prompt.count)
        var line: [UInt8] = []
        line.reserveCapacity(SecretFile.sizeLimit)
        var byte: UInt8 = 0
        while read(STDIN_FILENO, &byte, 1) == 1, byte != UInt8(ascii: "\n") { line.append(byte) }
        return line
    }
}
