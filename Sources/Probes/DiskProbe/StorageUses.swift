internal import HealthModel
internal import LinuxAccess

/// Reports what depends on each drive and array, and how it is attached.
struct StorageUses {
    private enum Connection {
        case local
        case usb
        case fibreChannel
        /// iSCSI, NVMe over a network, or named in disk.shared.
        case shared
        /// Several SAS paths, as to an enclosure that is cabled to each node.
        case multipath
    }

    private let configuration: DiskConfiguration
    /// By component ID. It is still needed when the drive, or its second path, is gone.
    private var connections: [String: Connection] = [:]

    /// The drives that were last reported with request times.
    private var late: Set<String> = []

    init(_ configuration: DiskConfiguration) {
        self.configuration = configuration
    }

    /// - Parameters:
    ///   - lost: of the drives that have gone while in use.
    ///   - written: IDs of drives that are written although nothing is known to be on them, as by a guest.
    ///   - poolMembers: kernel names of the devices with a ZFS label.
    ///   - requests: by ID, of the drives that stall or are slow.
    mutating func all(
        _ drives: [(drive: FoundDrive, carries: [Carried])], lost: [DeviceUse], written: Set<String>,
        poolMembers: Set<String>, requests: [String: RequestTimes] = [:],
        _ layers: BlockLayers, _ storage: StorageStack.Snapshot
    ) -> [DeviceUse] {
        let ids: Set<String> = Set(drives.map(\.drive.id) + lost.map(\.component.id))
        connections = connections.filter { ids.contains($0.key) }
        let unplaced: Set<String> = poolMembers.union(storage.images).subtracting(
            storage.volumes.flatMap(\.groups).flatMap(\.devices.keys))
        var uses: [DeviceUse] = []
        // Their uses carry the request times, and the news that those are normal again.
        let told: Set<String> = late.union(requests.keys)
        late = Set(requests.keys)
        for (drive, carries) in drives {
            connections[drive.id] = connection(of: drive, carries)
            var use: DeviceUse = DeviceUse(
                component: drive.component, carries: carries,
                attachment: attachment(of: drive.id, isReachable: drive.paths.contains(where: \.isUsable), storage))
            use.requests = requests[drive.id]
            if use.attachment == .shared, !drive.paths.contains(where: \.isUsable) { use.isUnreachable = true }
            let unknown: Set<String> =
                unplaced.isEmpty ? [] : layers.names(above: drive.blockNames).intersection(unplaced)
            let isBare: Bool = !carries.contains { $0.kind == .mount || $0.kind == .drbd || $0.kind == .array }
            if drive.access.isBehindController {
                use.attachment = .behindController
            } else if !unknown.isDisjoint(with: poolMembers), !storage.canReadPools, use.attachment == nil {
                // A drive without a use counts as needed.
                guard told.contains(drive.id) else { continue }
                use.carries.append(Carried(kind: .mapper, name: "a ZFS pool"))
            } else if !unknown.isDisjoint(with: storage.images)
                || (!unknown.isEmpty && (isBare || storage.isAwaitingPools))
            {
                use.attachment = .unknownLayout
            } else if written.contains(drive.id), use.attachment != .removable {
                guard use.attachment == .shared || told.contains(drive.id) else { continue }
                use.carries.append(Carried(kind: .mapper, name: "raw access"))
            }
            uses.append(use)
        }
        uses += lost.map {
            DeviceUse(
                component: $0.component, carries: $0.carries,
                attachment: attachment(of: $0.component.id, isReachable: false, storage))
        }
        let arrays: [(component: Component, layer: String)] =
            layers.arrays.map { ($0.component, $0.name) } + storage.volumes.map { ($0.component, $0.layer) }
        return uses
            + arrays.map { component, layer in
                let own: Carried? = layers.carried(by: [layer]).first
                let members: [DeviceUse] = uses.filter { use in
                    let optional: [String] = use.carries.filter { $0.isOptional == true }.map(\.name)
                    return use.carries.contains {
                        $0.kind == .array && $0.name == own?.name && $0.on?.allSatisfy(optional.contains) != true
                    }
                }
                var carries: [Carried] = layers.carried(by: [layer], themselves: false)
                // A guest may use a logical volume directly.
                if carries.isEmpty, layer.hasPrefix("dm-") {
                    carries = [Carried(kind: .mapper, name: component.name, on: [])]
                }
                return DeviceUse(
                    component: component, carries: carries,
                    attachment: [.shared, .removable].first { kind in
                        !members.isEmpty && members.allSatisfy { $0.attachment == kind }
                    })
            }
    }

    /// Shared storage that this node has lost through its own cables or adapters is a fault of this node.
    private func attachment(of id: String, isReachable: Bool, _ storage: StorageStack.Snapshot) -> DeviceUse.Attachment?
    {
        switch connections[id] {
        case .local, nil: nil
        case .usb: .removable
        case .shared: .shared
        case .fibreChannel: storage.isCutOffFromSAN ? nil : .shared
        case .multipath: isReachable ? .shared : nil
        }
    }

    private func connection(of drive: FoundDrive, _ carries: [Carried]) -> Connection {
        if drive.isNamed(in: configuration.shared) { return .shared }
        let isPrivate: Bool = carries.contains { $0.kind == .drbd || ($0.kind == .mount && $0.name == "/") }
        if isPrivate || drive.isNamed(in: configuration.local) { return .local }
        let path: [Substring] =
            drive.blockNames.first.flatMap { configuration.tree.resolved("/sys/block/\($0)") }?.split(separator: "/")
            ?? []
        func passes(_ prefix: String) -> Bool { path.contains { $0.hasPrefix(prefix) } }
        if passes("usb") { return .usb }
        if passes("rport-") || drive.identity["transport"] == "fc" { return .fibreChannel }
        if passes("session") || ["tcp", "rdma"].contains(drive.identity["transport"]) { return .shared }
        return drive.paths.count > 1 && drive.access == .scsi ? .multipath : connections[drive.id] ?? .local
    }
}
