internal import Cluster
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// A block device that is offered to DRBD.
struct BackingDevice {
    private static let block: Int = 1 << 16
    private static let drbdMajor: UInt = 147

    /// A name that survives a reboot, where the device has one.
    let path: String
    let number: UInt
    private let given: String
    private let run: ProgramRunner

    init(_ given: String, run: ProgramRunner) async throws {
        var status: stat = stat()
        guard given.hasPrefix("/"), Self.isPlain(given), stat(given, &status) == 0, status.st_mode & S_IFMT == S_IFBLK
        else {
            throw OperationsError(
                "\(given) is not a block device on this node. Give an empty partition or logical volume; see lsblk."
            )
        }
        var links: [String] = []
        if given.split(separator: "/").count == 2,
            let line = try? await run.lines(["udevadm", "info", "--query=symlink", "--root", given]).first
        {
            links = line.split(separator: " ").map(String.init).filter(Self.isPlain).sorted()
        }
        // Two devices can claim one link, which then leads to either.
        links.removeAll { link in
            var target: stat = stat()
            return stat(link, &target) != 0 || target.st_rdev != status.st_rdev
        }
        path = Self.lasting(among: links) ?? given
        (number, self.given, self.run) = (UInt(status.st_rdev), given, run)
    }

    /// Links made of a vendor's strings, such as `scsi-0…` and `scsi-S…`, come and go with udev's rules.
    static func lasting(among links: [String]) -> String? {
        let kinds: [String] = [
            "id/dm-uuid-", "id/md-uuid-", "id/wwn-", "id/nvme-eui.", "partuuid/", "id/scsi-3", "id/ata-", "id/nvme-",
            "id/virtio-", "path/",
        ]
        return kinds.lazy.compactMap { kind in links.first { $0.hasPrefix("/dev/disk/by-" + kind) } }.first
    }

    /// Whether another name, as in an existing resource file, leads to this device.
    func isNamed(_ other: String) -> Bool {
        var status: stat = stat()
        return stat(other, &status) == 0 && UInt(status.st_rdev) == number
    }

    func signatures() async throws -> [String] {
        try await run.lines(["wipefs", "--no-act", "--noheadings", "--output", "TYPE", path]).removingDuplicates
    }

    /// The host would find the guest's partitions on it and activate their volumes, which keeps DRBD from starting.
    func requireNoWholeDisk() async throws {
        let type: String = try await run.lines(["lsblk", path, "--nodeps", "--raw", "--noheadings", "--output", "TYPE"])
            .joined()
        guard ["disk", "mpath"].contains(type) || type.hasPrefix("raid") else { return }
        throw OperationsError(
            "\(given) is a whole disk, so this host would use the guest's partitions as its own. Create a partition or logical volume on it, and give that."
        )
    }

    /// Reads 16 MiB at each end, and a thousand samples between them.
    func requireEmpty(bytes needed: Int) async throws {
        let found: [String] = try await signatures()
        let descriptor: Int32 = open(path, O_RDONLY | O_EXCL | O_CLOEXEC)
        guard descriptor >= 0 else {
            throw OperationsError("\(given) is in use. See lsblk, and choose an empty device.")
        }
        defer { close(descriptor) }
        guard number >> 8 & 0xFFF != Self.drbdMajor else {
            throw OperationsError("\(given) is a DRBD device. Give an empty partition or logical volume; see lsblk.")
        }
        guard found.isEmpty else { throw holdsData(found.listed) }
        let size: Int = lseek(descriptor, 0, SEEK_END)
        // The metadata grows with the device.
        guard size - (size - needed) / 32768 >= needed else {
            throw OperationsError(
                "\(given) is too small: it has \(size >> 20) MiB, and the disk with DRBD's metadata needs \(needed >> 20 + 1) MiB."
            )
        }
        let count: Int = (size + Self.block - 1) / Self.block
        let zeros: [UInt8] = [UInt8](repeating: 0, count: Self.block)
        var buffer: [UInt8] = zeros
        for index in Set((0..<count).prefix(256)).union((0..<count).suffix(256)).union(
            stride(from: 0, to: count, by: max(1, count / 1024))
        ).sorted() {
            guard pread(descriptor, &buffer, Self.block, index * Self.block) > 0 else {
                throw OperationsError("\(given) cannot be read. See dmesg, and choose another device.")
            }
            guard memcmp(buffer, zeros, Self.block) == 0 else {
                throw holdsData("at \((index * Self.block) >> 20) MiB")
            }
        }
    }

    private static func isPlain(_ path: String) -> Bool { !path.contains { $0.isWhitespace || "\"\\".contains($0) } }

    private func holdsData(_ sign: String) -> OperationsError {
        OperationsError(
            "\(given) holds data (\(sign)). Choose an empty device, or, if no guest uses it and you do not need that data, erase it with blkdiscard --zeroout --force."
        )
    }
}
