internal import FoundationEssentials
internal import LinuxAccess

/// One question to one device that may hang in the kernel. The service hands it to `forewarn-probe read KIND JSON`, which prints
/// the answer as JSON. That process has the service's rights and no more, so its answer is believed as the service's own.
package protocol DeviceRead: Codable, Sendable {
    associatedtype Answer: Codable, Sendable
    /// The word on the command line.
    static var kind: String { get }
    /// The key of "at most one a device", and what sentences call it.
    var device: String { get }
    /// Blocks for as long as the device does.
    func answer() -> Answer
}

extension DeviceRead {
    /// What the reading process prints; nil for a question of another shape.
    package static func answer(to question: String) -> [UInt8]? {
        guard let read = try? DeviceIsolation.decoder.decode(Self.self, from: Data(question.utf8)) else { return nil }
        return (try? DeviceIsolation.encoder.encode(read.answer())).map { Array($0) }
    }
}

/// Why a device gave no answer.
package struct DeviceSilence: Error, Equatable, Sendable {
    package var sentence: String
}

/// Has each `DeviceRead` made by a process of its own.
package struct DeviceIsolation: Sendable {
    /// The first argument of such a process.
    package static let command = "read"
    /// Processes at a time: more than the sensors of all memory modules of a big server.
    private static let width = 48

    private let reader: any IsolatedReader
    private let deadline: Duration

    /// - Parameter deadline: for one device.
    package init(reader: any IsolatedReader = OwnProgramReader(), deadline: Duration) {
        self.reader = reader
        self.deadline = deadline
    }

    /// Returns at the deadline at the latest, and at once for a device whose last read still hangs.
    package func ask<Read: DeviceRead>(_ read: Read) async -> Result<Read.Answer, DeviceSilence> {
        let name = Printable.clean(read.device)
        let question = String(decoding: (try? Self.encoder.encode(read)) ?? Data(), as: UTF8.self)
        let arguments = [Self.command, Read.kind, question]
        let answer = await reader.read(device: read.device, arguments: arguments, deadline: deadline)
        return answer.output(of: name, deadline: deadline).flatMap { bytes in
            Result { try Self.decoder.decode(Read.Answer.self, from: Data(bytes)) }
                .mapError { _ in DeviceSilence(sentence: "The reader of \(name) printed an invalid response.")
                }
        }
    }

    /// Many at the same time, so that one deadline covers them: a bus that hangs takes every device on it along.
    /// - Returns: by device.
    package func ask<Read: DeviceRead>(all reads: [Read]) async -> [String: Result<Read.Answer, DeviceSilence>] {
        await withTaskGroup(of: (String, Result<Read.Answer, DeviceSilence>).self) { group in
            var answers: [String: Result<Read.Answer, DeviceSilence>] = [:]
            for (index, read) in reads.enumerated() {
                if index >= Self.width, let (device, answer) = await group.next() { answers[device] = answer }
                group.addTask { (read.device, await ask(read)) }
            }
            for await (device, answer) in group { answers[device] = answer }
            return answers
        }
    }

    /// The reading process.
    /// - Parameter arguments: after `command`.
    /// - Returns: the exit code: 64 for what is no question of these kinds, 74 if the answer cannot be written.
    package static func serve(_ arguments: [String], kinds: [any DeviceRead.Type]) -> Int32 {
        guard arguments.count == 2,
            let answer = kinds.first(where: { $0.kind == arguments[0] })?.answer(to: arguments[1])
        else {
            StandardError.log("\"\(command)\" is for internal use; forewarn-probe --help lists the probes.")
            return 64
        }
        return StandardOutput.line(String(decoding: answer, as: UTF8.self))
    }

    // What is not finite is for the service to leave out, as if it had read it itself.
    fileprivate static var encoder: JSONEncoder {
        let encoder = JSONEncoder()
        encoder.nonConformingFloatEncodingStrategy = .convertToString(
            positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
        return encoder
    }

    fileprivate static var decoder: JSONDecoder {
        let decoder = JSONDecoder()
        decoder.nonConformingFloatDecodingStrategy = .convertFromString(
            positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
        return decoder
    }
}
