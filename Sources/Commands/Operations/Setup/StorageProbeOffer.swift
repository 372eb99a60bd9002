internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Offers the RAID or Redfish probe on a server whose RAID controller nothing monitors. `--apply` never enables the RAID
/// probe, because that runs a vendor's program as root.
struct StorageProbeOffer {
    private static let directories: [String] = [
        "/opt/MegaRAID/storcli", "/opt/MegaRAID/perccli", "/opt/MegaRAID/storcli2", "/opt/MegaRAID/perccli2",
        "/usr/Arcconf",
        "/usr/sbin", "/usr/bin", "/usr/local/sbin", "/usr/local/bin",
    ]
    private static let commands: [[String]] = [
        ["systemctl", "restart", "forewarnd", "forewarn-probe@disk"],
        ["systemctl", "enable", "--now", "forewarn-probe@raid"],
    ]

    private let path: String
    private let drivers: [String]
    /// Those that can read the controllers, and of them one that is installed for each driver.
    private let suitable: [RAIDTool]
    private let installed: [String]

    /// nil if there is nothing to offer.
    init?(path: String, tree: KernelTree = KernelTree()) {
        guard let senses: Configuration.Senses = try? Configuration.load(path: path).senses, senses.redfish == nil
        else { return nil }
        let present: Set<String> = Set(
            tree.names("/sys/class/scsi_host").compactMap { tree.word("/sys/class/scsi_host/\($0)/proc_name") }
        )
        .subtracting(senses.raid.tools.flatMap(\.drivers))
        let tools: [RAIDTool] = Self.directories.flatMap { directory in
            RAIDTool.families.keys.sorted().compactMap { RAIDTool(path: "\(directory)/\($0)") }
        }.filter { !$0.drivers.isDisjoint(with: present) }
        guard !tools.isEmpty else { return nil }
        (self.path, suitable, drivers) = (path, tools, present.intersection(tools.flatMap(\.drivers)).sorted())
        installed =
            drivers.compactMap { driver in tools.first { $0.drivers.contains(driver) && tree.exists($0.path) }?.path }
            .removingDuplicates
    }

    private var setting: String { "tools = [\(installed.map { "\"\($0)\"" }.joined(separator: ", "))]" }

    var text: String {
        let raid: String =
            installed.isEmpty
            ? "install its tool (\(suitable.map(\.name).filter { !$0.hasSuffix("64") }.removingDuplicates.joined(separator: " or "))) and run setup again"
            : "add \(setting) under [raid] in \(path), then run: \(Self.commands.map { $0.joined(separator: " ") }.joined(separator: "; "))"
        return
            "This server has a RAID controller (\(drivers.listed)) whose volumes and battery are not monitored. For the RAID probe, \(raid). "
            + "The Redfish probe needs no tool, only a read-only BMC account: see /usr/share/doc/forewarn/reference/probes/redfish.md."
    }

    /// The configuration with the probe enabled; nil without a tool, or if it has a [raid] section already.
    func enabling() throws -> String? {
        let old: String = String(decoding: try TextFile.read(path), as: UTF8.self)
        let new: String = [old, "[raid]", setting, ""].joined(separator: old.contains("\r\n") ? "\r\n" : "\n")
        return installed.isEmpty || (try? Configuration.parse(new, file: path)) == nil ? nil : new
    }

    func make(on console: Console, mayAsk: Bool) async throws {
        console.say(text, label: "Note: ")
        guard mayAsk, path == Configuration.defaultPath, let new: String = try enabling(),
            console.confirms("Enable the RAID probe now? It runs \(installed.listed) as root.")
        else { return }
        try ConfigurationFile.replace(path, with: new)
        for command in Self.commands {
            guard await SystemProgram.run(command).succeeded else {
                throw OperationsError(
                    "\(path) is changed, but \(command.joined(separator: " ")) failed. Run the commands above by hand.")
            }
        }
        console.say("Enabled. Check it with: forewarn-probe raid --once --pretty")
    }
}
