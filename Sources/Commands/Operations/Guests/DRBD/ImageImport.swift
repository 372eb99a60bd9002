internal import Cluster
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// Copies the disks of a guest that is shut off to a new DRBD resource. The images are only read.
struct ImageImport {
    private struct Image {
        let target: String
        let path: String
        let format: String
        let bytes: Int
    }

    private struct Information: Decodable {
        private enum CodingKeys: String, CodingKey { case size = "virtual-size" }
        let size: Int
    }

    private let name: String
    private let run: ProgramRunner = ProgramRunner()
    private var images: [Image] = []

    var sizes: [Int] { images.map(\.bytes) }

    init(of name: String, disks: [DomainText.Disk], to devices: [BackingDevice]) async throws {
        self.name = name
        try run.require("qemu-img", from: "qemu-utils")
        guard disks.count == devices.count else {
            throw OperationsError(
                "\(name) has \(disks.count) local disk(s) (virsh domblklist \(name)). Give one --drbd DEVICE for each, in that order."
            )
        }
        for disk in disks {
            guard let path = disk.path, disk.isPlain else {
                throw OperationsError(
                    "The disk \(disk.target) is encrypted by QEMU or passed through, so it cannot be copied. Convert it to a plain image first."
                )
            }
            guard !path.hasPrefix("/dev/drbd") else {
                throw OperationsError("\(disk.target) is on DRBD already. Run the command without --drbd.")
            }
            if let source = try? await BackingDevice(path, run: run),
                devices.contains(where: { $0.number == source.number })
            {
                throw OperationsError("\(path) is the guest's own disk. Give an empty device to copy it to.")
            }
            let answer: [UInt8] = try await run.succeed(["qemu-img", "info", "--output=json", path, "-f", disk.format])
            images.append(
                Image(
                    target: disk.target, path: path, format: disk.format,
                    bytes: try JSONDecoder().decode(Information.self, from: Data(answer)).size))
        }
    }

    /// Ends with the resource down, for Pacemaker to start, and with the domain defined on it.
    func add(to plan: inout GuestPlan, layout: DRBDLayout, definition: DomainText) throws {
        let copies: [(image: Image, device: String)] = zip(images, layout.volumes).map { ($0, $1.device) }
        let changed: String = try definition.replacingDisks(
            Dictionary(copies.map { ($0.image.target, $0.device) }) { $1 })
        let original: String = GuestFiles(name: name).original
        let steps: [String] = copies.map {
            "\($0.device): copy \($0.image.path) (\($0.image.bytes >> 20) MiB), which stays unchanged"
        }
        plan.add(steps + ["\(name): use \(copies.map(\.device).listed); keep the old definition in \(original)"]) {
            try await run.succeed(["drbdadm", "adjust", name])
            try await run.succeed(["drbdadm", "primary", "--force", name])
            for (image, device) in copies { try await copy(image, to: device) }
            // udev opens a device after it was written.
            _ = await run.result(["udevadm", "settle"], nil)
            try await run.succeed(["drbdadm", "down", name])
            guard try await Hypervisor().domain(name)?.isRunning == false else {
                throw OperationsError("\(name) was started during the copy. Shut it down, and run the command again.")
            }
            try PrivateFile.replace(original, with: Array(definition.text.utf8))
            try await Hypervisor().define(changed)
        }
    }

    private func copy(_ image: Image, to device: String) async throws {
        Console().say("Copying \(image.path) to \(device) ...")
        let result: CommandResult = await SystemProgram.run(
            ["qemu-img", "convert", "-n", "-t", "none", "-f", image.format, "-O", "raw", image.path, device],
            deadline: .seconds(30 * 86400))
        guard result.succeeded else {
            throw OperationsError(
                "\(image.path) was not copied (\(result.complaint)). The guest is unchanged; run the command again, or with --undo."
            )
        }
    }
}
