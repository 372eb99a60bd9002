internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// This node's half of a guest's DRBD resource.
struct DRBDReplica {
    let name: String
    /// nil if it has the resource's name.
    var guest: String?
    var run: ProgramRunner = ProgramRunner()

    var file: String { "/etc/drbd.d/\(name).res" }

    func devices(_ paths: [String]) async throws -> [BackingDevice] {
        var devices: [BackingDevice] = []
        for path in paths { devices.append(try await BackingDevice(path, run: run)) }
        guard Set(devices.map(\.number)).count == devices.count else {
            throw OperationsError("--drbd names the same device twice. Each disk needs its own.")
        }
        return devices
    }

    /// drbdadm chooses its syntax and metadata format by the loaded module.
    func configuration() async throws -> DRBDConfiguration {
        try run.require("drbdadm", from: "drbd-utils")
        if !FileName.exists("/proc/drbd") { try await run.succeed(["modprobe", "drbd"]) }
        return try await DRBDConfiguration(run)
    }

    /// A copy that is left from an earlier resource of this name would count as up to date.
    func requireNoData() async throws {
        guard FileName.exists(file), let states: [String] = try? await run.lines(["drbdadm", "dstate", name]),
            states.contains(where: {
                $0.hasPrefix("UpToDate") || $0.hasPrefix("Consistent") || $0.hasPrefix("Outdated")
            })
        else { return }
        throw OperationsError("\(file) exists, and its device holds data. Remove that DRBD resource first.")
    }

    /// Writes the resource file, and creates the metadata on each device that has none.
    func addCreation(of layout: DRBDLayout, on devices: [BackingDevice], node: String, to plan: inout GuestPlan)
        async throws
    {
        guard devices.count == layout.volumes.count else {
            throw OperationsError(
                "\(name) has \(layout.volumes.count) replicated disk(s). Give one --drbd DEVICE of this node for each.")
        }
        let old: String? = try GuestFiles.text(file)
        var blank: [Int] = []
        for (index, device) in devices.enumerated() {
            if try names(device, for: layout.volumes[index]), try await device.signatures().contains("drbd") {
                continue
            }
            try await device.requireEmpty(bytes: layout.volumes[index].backingBytes)
            try await device.requireNoWholeDisk()
            blank.append(index)
        }
        guard !blank.isEmpty else { return }
        try await requireRoom(for: layout, on: node, isNew: old == nil)
        let text: String =
            try old.map { try replacingDevices(in: $0, layout, devices) }
            ?? layout.file(
                name: name, guest: guest, devices: devices.map(\.path),
                isVersion9: KernelFile.start(of: "/proc/drbd", bytes: 16).starts(with: "version: 9".utf8))
        if text != old {
            plan.add([
                "\(file): replicate between \(layout.addresses.values.sorted().listed), port \(layout.port), with protocol C and fencing"
            ]) {
                try PrivateFile.replace(file, with: Array(text.utf8))
                // A file that drbdadm rejects would break every other DRBD resource of this node.
                do { try await run.succeed(["drbdadm", "dump", name]) } catch {
                    if let old {
                        try PrivateFile.replace(file, with: Array(old.utf8))
                    } else {
                        try FileName.remove(file)
                    }
                    throw error
                }
            }
        }
        for index in blank {
            plan.add(["\(devices[index].path): create DRBD metadata for \(layout.volumes[index].device)"]) {
                try await devices[index].requireEmpty(bytes: layout.volumes[index].backingBytes)
                try await run.succeed(["drbdadm", "create-md", "\(name)/\(index)"])
            }
        }
    }

    /// Whether the resource file has that device for the volume.
    func names(_ device: BackingDevice, for volume: DRBDLayout.Volume) throws -> Bool {
        let rest: Substring? = try GuestFiles.text(file)?.split(separator: "minor \(volume.minor); disk \"").dropFirst()
            .first
        return rest.map { device.isNamed(String($0.prefix { $0 != "\"" })) } ?? false
    }

    /// The bytes of a block device.
    func size(of device: String) async throws -> Int {
        Int(try await run.lines(["blockdev", "--getsize64", device]).joined()) ?? 0
    }

    func isInSync() async -> Bool {
        (try? await run.lines(["drbdadm", "dstate", name]))?.allSatisfy { $0 == "UpToDate/UpToDate" } == true
    }

    /// For a replaced drive. The operator's other changes to the file stay.
    private func replacingDevices(in text: String, _ layout: DRBDLayout, _ devices: [BackingDevice]) throws -> String {
        try zip(layout.volumes, devices).reduce(text) { text, pair in
            guard let start = text.firstRange(of: "minor \(pair.0.minor); disk \"")?.upperBound,
                let end = text[start...].firstIndex(of: "\"")
            else {
                throw OperationsError(
                    "\(file) does not define \(pair.0.device) as this command writes it. Move the file away, or edit it and run drbdadm create-md yourself."
                )
            }
            return "\(text[..<start])\(pair.1.path)\(text[end...])"
        }
    }

    static func requireScripts(exists: (String) -> Bool = FileName.exists) throws(OperationsError) {
        let scripts: [String] = ["ocf/resource.d/linbit/drbd", "drbd/crm-fence-peer.sh", "drbd/crm-fence-peer.9.sh"].map
        { "/usr/lib/" + $0 }
        guard !exists(scripts[0]) || !scripts.dropFirst().contains(where: exists) else { return }
        throw OperationsError(
            "\(scripts.filter { !exists($0) }.listed) must be installed. Install DRBD's Pacemaker integration (drbd-pacemaker, or drbd-utils) on both nodes."
        )
    }

    private func requireRoom(for layout: DRBDLayout, on node: String, isNew: Bool) async throws {
        let existing: DRBDConfiguration = try await configuration()
        guard isNew else { return }
        try Self.requireScripts()
        guard FileName.exists(DRBDLayout.fenceHandler) else {
            throw OperationsError(
                "\(DRBDLayout.fenceHandler) is missing. Install the package forewarn-fence on every node.")
        }
        guard !existing.names.contains(name), !existing.ports.contains(layout.port),
            !layout.volumes.contains(where: { existing.minors.contains($0.minor) })
        else {
            throw OperationsError(
                "Another DRBD resource here has the name \(name), port \(layout.port) or \(layout.volumes.map(\.device).listed). See drbdadm dump."
            )
        }
        guard try await run.lines(["uname", "-n"]) == [node] else {
            throw OperationsError(
                "DRBD's fencing needs the host name (uname -n) to equal the node's name in the cluster. Run: hostnamectl set-hostname \(node)"
            )
        }
        let address: String = layout.addresses[node] ?? ""
        guard try await !run.lines(["ip", "-oneline", "address", "show", "to", address]).isEmpty else {
            throw OperationsError(
                "This node does not have the address \(address). Configure it, or start again with --undo and then --drbd-address."
            )
        }
    }
}
