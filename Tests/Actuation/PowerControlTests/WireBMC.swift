import Dispatch
import Glibc
import Synchronization

/// A BMC of our own at an address of its own: speaks RMCP+ for real, with cipher suites 3 and 17, and misbehaves on cue where
/// neither ipmi_sim nor pyghmi can be made to. One user, `fence`/`fencepass`.
final class WireBMC: Sendable {
    /// How it behaves; everything may be changed while it runs.
    struct Script: Sendable {
        var isOn = true
        var ciphers: Set<RMCPCipher> = [.sha1, .sha256]
        /// The key K_g.
        var key: [UInt8]?
        /// What Get System GUID gives; nil: the command is not known.
        var guid: [UInt8]? = Array(1...16)
        /// Completion codes in answer to Get System GUID, one each, before it is answered.
        var guidAnswers: [UInt8] = []
        /// Sessions in which it has just restarted: it says so, its GUID is zeros, and the power reads off.
        var startingSessions: UInt32 = 0
        /// Completion codes in answer to the first question of a session, one each, before it is answered.
        var firstAnswers: [UInt8] = []
        /// Sessions that it refuses for want of room, before there is some.
        var refusals = 0
        /// What power readings give, one each, before they give `isOn`: 0 off, 1 on, others are completion codes.
        var readings: [UInt8] = []
        /// Completion code of a power-down; 0 accepts it.
        var downCode: UInt8 = 0
        /// Whether an accepted power-down has an effect.
        var obeys = true
        /// Restarts, without an answer, when it gets its next power-down: the sessions are gone.
        var restartsOnDown = false
        /// Milliseconds before each answer.
        var latency: Int32 = 0
        /// Milliseconds before the answer to each power reading, one each, as long as there are some.
        var readingLatencies: [Int32] = []
        /// Power readings get no answer.
        var ignoresReadings = false
        /// Every second request, or answer, is lost.
        var losesRequests = false
        var losesAnswers = false
        /// Before each power reading comes an "off" from elsewhere whose sender does not know the session's keys.
        var isForgedOff = false
        /// Answers come from another address than the one that was asked.
        var answersFromElsewhere = false
    }

    /// What it was asked, in order: network function and command, with the first byte of data for a power command.
    struct Request: Hashable, Sendable {
        let function: UInt8
        let command: UInt8
        var data: UInt8 = 0

        static let powerDown = Request(function: 0, command: 2, data: 0)
        static let powerUp = Request(function: 0, command: 2, data: 1)
        static let readPower = Request(function: 0, command: 1)
        static let closeSession = Request(function: 6, command: 0x3C)
    }

    struct State: Sendable {
        var script = Script()
        var requests: [Request] = []
        var sessions: [UInt32: WireSession] = [:]
        /// Whose handshake was finished, by what the console calls its session.
        var finished: Set<[UInt8]> = []
        var opened: UInt32 = 0
        var received = 0
        var answered = 0
        var isStopped = false
        var forgery: [UInt8]?
        /// Of the reading that is being answered.
        var readingLatency: Int32 = 0
    }

    let address: String
    let state = Mutex(State())
    private let descriptor: Int32
    private let elsewhere: Int32
    private let finished = DispatchSemaphore(value: 0)
    private static let counter = Mutex<UInt32>(0)

    private init(_ script: Script) throws {
        let number = Self.counter.withLock { value in
            value += 1
            return value
        }
        let process = UInt32(bitPattern: getpid())
        // 127.4/14 is not used by the simulators and relays.
        address = "127.\(4 + process >> 8 & 3).\(process & 0xFF).\(1 + number % 125)"
        descriptor = try Self.bound(address)
        elsewhere = try Self.bound("127.\(4 + process >> 8 & 3).\(process & 0xFF).\(126 + number % 125)")
        state.withLock { $0.script = script }
        // A thread of its own for the time of a test: poll(2) blocks it.
        DispatchQueue(label: "bmc").async { self.run() }
    }

    /// Calls `body` with a BMC that behaves so, and stops it whatever happens.
    static func with<Result>(
        _ script: Script = Script(), isolation: isolated (any Actor)? = #isolation,
        _ body: (WireBMC) async throws -> Result
    ) async throws -> Result {
        let bmc = try WireBMC(script)
        defer { bmc.stop() }
        return try await body(bmc)
    }

    private func stop() {
        state.withLock { $0.isStopped = true }
        finished.wait()
    }

    var isOn: Bool { state.withLock { $0.script.isOn } }
    var requests: [Request] { state.withLock { $0.requests } }

    /// A session that was asked for twice is begun twice under one name, and one of the two is never finished: it does not
    /// count. One whose handshake was given up does.
    var openSessions: Int {
        state.withLock { state in
            state.sessions.values.count { $0.isActive || !state.finished.contains($0.consoleID) }
        }
    }

    /// Ends `ignoresReadings`.
    func answerReadings() { state.withLock { $0.script.ignoresReadings = false } }

    // MARK: - The thread

    struct BindError: Error {
        let number: Int32
    }

    private static func bound(_ address: String) throws -> Int32 {
        let descriptor = socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var name = sockaddr_in()
        name.sin_family = sa_family_t(AF_INET)
        name.sin_port = UInt16(623).bigEndian
        name.sin_addr.s_addr = inet_addr(address)
        let code = withUnsafePointer(to: &name) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard code == 0 else {
            defer { close(descriptor) }
            throw BindError(number: errno)
        }
        return descriptor
    }

    private func run() {
        var block = [UInt8](repeating: 0, count: 1024)
        while !state.withLock({ $0.isStopped }) {
            var wait = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
            guard poll(&wait, 1, 20) > 0 else { continue }
            var sender = sockaddr_storage()
            var size = socklen_t(MemoryLayout<sockaddr_storage>.size)
            let count = withUnsafeMutablePointer(to: &sender) { pointer in
                pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    recvfrom(descriptor, &block, block.count, 0, $0, &size)
                }
            }
            guard count > 0 else { continue }
            let (answer, latency, isElsewhere) = state.withLock { state in
                (
                    state.answer(to: Array(block[..<count])), state.script.latency + state.readingLatency,
                    state.script.answersFromElsewhere
                )
            }
            let forgery = state.withLock { $0.forgery.take() }
            if latency > 0 { poll(nil, 0, latency) }
            for (bytes, socket) in [(forgery, elsewhere), (answer, isElsewhere ? elsewhere : descriptor)] {
                guard let bytes else { continue }
                _ = withUnsafePointer(to: &sender) { pointer in
                    pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                        sendto(socket, bytes, bytes.count, 0, $0, size)
                    }
                }
            }
        }
        close(descriptor)
        close(elsewhere)
        finished.signal()
    }
}
