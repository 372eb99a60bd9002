internal import Cluster
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// The files that a protected guest has on each node.
struct GuestFiles {
    private static let mark: String =
        "<!-- Written by forewarn protect vm. Keep this file the same on every node. -->\n"
    /// The resource agent sets this order only on a node where it has started a guest, not where one was adopted or migrated to.
    private static let shutdownOrder: String = """
        # Pacemaker must move its guests before the host's shutdown stops them.
        [Unit]
        Wants=virt-guest-shutdown.target
        After=virt-guest-shutdown.target libvirtd.service virtqemud.service libvirt-guests.service

        """
    private static let unitFolder: String = "/etc/systemd/system/resource-agents-deps.target.d"

    let name: String

    var definition: String { "/etc/libvirt/\(name).xml" }
    /// The definition with the images that were copied to DRBD.
    var original: String { definition + ".before-drbd" }
    private var dropIn: String { "\(Self.unitFolder)/forewarn-\(name).conf" }

    static func text(_ path: String) throws -> String? {
        FileName.exists(path) ? String(decoding: try TextFile.read(path), as: UTF8.self) : nil
    }

    static func domainName(in path: String) -> String? {
        (try? XMLTree(parsing: TextFile.read(path)))?.child("name")?.text
    }

    func holds(_ domain: DomainText) throws -> Bool { try Self.text(definition) == Self.mark + domain.text }

    /// nil without the file. An editor may have changed its line ends, or added an XML declaration.
    private func isOwn() throws -> Bool? { try Self.text(definition)?.contains(Self.mark.dropLast()) }

    func requireOwn() throws {
        guard try isOwn() == false else { return }
        throw OperationsError(
            "\(definition) exists and was not written by this command. Move it away, and run the command again.")
    }

    /// As the file holds it.
    func marked(_ domain: DomainText) throws -> DomainText {
        // A comment must not precede an XML declaration.
        domain.text.contains(Self.mark.dropLast()) || !domain.text.hasPrefix("<domain")
            ? domain : try DomainText(Self.mark + domain.text)
    }

    /// Only root can read it, since it may hold a console password.
    func write(_ domain: DomainText) throws {
        try PrivateFile.replace(definition, with: Array((Self.mark + domain.text).utf8))
    }

    func addShutdownOrder(to plan: inout GuestPlan) {
        guard FileName.exists("/run/systemd/system"), !FileName.exists(dropIn) else { return }
        plan.add(["\(dropIn): stop Pacemaker before libvirt at shutdown"]) {
            try FileManager.default.createDirectory(atPath: Self.unitFolder, withIntermediateDirectories: true)
            try Data(Self.shutdownOrder.utf8).write(to: URL(filePath: dropIn), options: .atomic)
            try await ProgramRunner().succeed(["systemctl", "daemon-reload"])
            // Not every installation of libvirt has this target.
            _ = await SystemProgram.run(["systemctl", "start", "virt-guest-shutdown.target"])
        }
    }

    func addRemoval(to plan: inout GuestPlan) throws {
        if try isOwn() == true {
            plan.add(["\(definition): delete"]) {
                for path in [definition + NodeFiles.previous, definition] where FileName.exists(path) {
                    try FileName.remove(path)
                }
            }
        }
        guard FileName.exists(dropIn) else { return }
        plan.add(["\(dropIn): delete"]) {
            try FileName.remove(dropIn)
            try await ProgramRunner().succeed(["systemctl", "daemon-reload"])
        }
    }
}
