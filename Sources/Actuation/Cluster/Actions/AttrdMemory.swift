internal import HealthModel
internal import LinuxAccess
internal import Synchronization

/// What attrd was last seen to hold, for as long as it is the same attrd. It is asked between all heartbeats whether it has died
/// and forgotten, and a command costs some twenty times what a look at its socket does.
final class AttrdMemory: Sendable {
    /// Differs for every start of attrd; nil where that cannot be told.
    let life: @Sendable () -> String?
    private let seen = Mutex<(life: String, value: Int)?>(nil)

    init(life: @escaping @Sendable () -> String?) {
        self.life = life
    }

    func value(in life: String?) -> Int? {
        seen.withLock { $0?.life == life ? $0?.value : nil }
    }

    /// - Parameter life: as it was before attrd was asked.
    func note(_ reading: AttributeReading, in life: String?) {
        guard let life, case .integer(let value) = reading else { return forget() }
        seen.withLock { $0 = (life, value) }
    }

    func forget() { seen.withLock { $0 = nil } }

    /// The inode of the abstract socket on which attrd listens. A row of the table is "Num RefCount Protocol Flags Type St Inode
    /// Path", flag 10000h is of one that listens, and "@" stands for NUL, with which libqb may fill the name (proc_net(5)).
    static func socket(in table: String = "/proc/self/net/unix") -> String? {
        var found: String?
        try? KernelFile.lines(of: table) { line in
            let words = line.split(separator: UInt8(ascii: " "))
            guard words.count == 8, words[3].elementsEqual("00010000".utf8), words[7].starts(with: "@attrd".utf8),
                words[7].dropFirst(6).allSatisfy({ $0 == UInt8(ascii: "@") })
            else { return }
            found = String(decoding: words[6], as: UTF8.self)
        }
        return found
    }
}
