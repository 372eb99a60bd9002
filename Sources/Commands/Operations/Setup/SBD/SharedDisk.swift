internal import Cluster
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// A block device that is offered for sbd.
struct SharedDisk {
    struct Header {
        let uuid: String
        let times: SBDDisk
        /// The nodes that have a slot.
        let nodes: [String]
    }

    /// sbd writes 511 sectors of up to 4 KiB.
    private static let size: Int = 2 << 20

    let path: String
    let run: ProgramRunner

    /// - Returns: nil if the device is blank.
    /// - Throws: if it holds anything else than a usable header.
    func header() async throws -> Header? {
        var status: stat = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFBLK else {
            throw OperationsError(
                "\(path) is not a block device on this node. Give the shared disk's name in /dev/disk/by-id.")
        }
        let start: [UInt8] = try KernelFile.start(of: path, bytes: Self.size)
        try await requireNoSignature()
        guard let times = SBDDisk(start) else {
            try requireBlank(start)
            return nil
        }
        let dump: [[Substring]] = try await rows(of: ["sbd", "-d", path, "dump"])
        guard times.messageWait >= times.watchdog * 2, times.watchdog > .zero,
            let uuid = dump.first(where: { $0.first == "UUID" })?.last
        else {
            throw OperationsError(
                "The sbd header on \(path) has no UUID, or a msgwait below twice its watchdog timeout. If no cluster uses it, run: sbd -d \(path) create"
            )
        }
        let slots: [[Substring]] = try await rows(of: ["sbd", "-d", path, "list"])
        return Header(uuid: String(uuid), times: times, nodes: slots.filter { $0.count > 2 }.map { $0[1].lowercased() })
    }

    /// It looks again first, because another node may have been quicker.
    func initialise(watchdog: Duration) async throws {
        guard try await header() == nil else { return }
        let seconds: Int64 = watchdog.components.seconds
        _ = try await rows(of: ["sbd", "-d", path, "-1", "\(seconds)", "-4", "\(seconds * 2)", "create"])
        guard try await header() != nil else {
            throw OperationsError("\(path) has no header after sbd create. Check that the disk is writable.")
        }
    }

    private func requireNoSignature() async throws {
        let found: [String] = try await rows(of: ["wipefs", "--no-act", "--noheadings", "--output", "TYPE", path])
            .joined().map(String.init)
        guard found.isEmpty else { throw holdsData(found.removingDuplicates.listed) }
    }

    private func requireBlank(_ start: [UInt8]) throws(OperationsError) {
        guard start.count == Self.size else {
            throw OperationsError("\(path) is too small for sbd. Use a disk of at least 2 MiB.")
        }
        guard start == [UInt8](repeating: 0, count: Self.size) else { throw holdsData("its first 2 MiB are not zero") }
        let descriptor: Int32 = open(path, O_RDONLY | O_EXCL | O_CLOEXEC)
        guard descriptor >= 0 else {
            throw OperationsError("\(path) is in use. See lsblk; for a multipath disk, give its name in /dev/mapper.")
        }
        close(descriptor)
    }

    private func holdsData(_ sign: String) -> OperationsError {
        OperationsError(
            "\(path) holds data (\(sign)), which sbd would destroy. Use a blank disk, or erase this one yourself.")
    }

    private func rows(of command: [String]) async throws -> [[Substring]] {
        String(decoding: try await run.succeed(command), as: UTF8.self).split(separator: "\n").map {
            $0.split(whereSeparator: \.isWhitespace)
        }
    }
}
