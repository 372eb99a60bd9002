internal import LinuxAccess

/// The sbd that runs on this machine, by the titles of its processes. `have-watchdog` shows only that it runs on some node.
struct SBDDaemon {
    /// "Pacemaker", "Cluster", and the path of each disk.
    private(set) var watched: [String] = []
    private(set) var holdsWatchdog: Bool = false

    var disks: [String] { watched.filter { $0.hasPrefix("/") } }

    init(processes: String = "/proc") {
        for id in (try? KernelFile.names(in: processes)) ?? [] where Int(id) != nil {
            let directory: String = "\(processes)/\(id)"
            let title: [UInt8] = (try? KernelFile.read("\(directory)/cmdline")) ?? []
            let words: [String] = title.split { $0 == 0 || $0 == 0x20 }.prefix(3).map {
                String(decoding: $0, as: UTF8.self)
            }
            if words.starts(with: ["sbd:", "watcher:"]) { watched += words.dropFirst(2) }
            guard words.starts(with: ["sbd:", "inquisitor"]) else { continue }
            let files: [String] = ((try? KernelFile.names(in: "\(directory)/fd")) ?? []).compactMap {
                KernelFile.linkTarget("\(directory)/fd/\($0)")
            }
            if files.contains(where: { $0.split(separator: "/").last?.hasPrefix("watchdog") == true }) {
                holdsWatchdog = true
            }
        }
    }
}
