/// Reads the needs of a running domain from its XML.
struct DomainDefinition {
    let xml: XMLTree

    private var devices: [XMLTree] { xml.child("devices")?.children ?? [] }

    /// Without its needs. libvirt always prints memory in KiB.
    var summary: GuestInventory.Domain {
        let isHuge = xml.element(at: ["memoryBacking", "hugepages"]) != nil
        let memory = (isHuge ? nil : xml.child("currentMemory")) ?? xml.child("memory")
        return GuestInventory.Domain(
            memoryMiB: (Int(memory?.text ?? "") ?? 0) / 1024, hugePages: isHuge ? true : nil, obstacle: obstacle,
            links: links.isEmpty ? nil : links)
    }

    /// A running domain also names the bridge behind a libvirt network.
    private var links: [String] {
        devices.filter { $0.name == "interface" && $0.child("link")?["state"] != "down" }.compactMap {
            $0.child("source")?[$0["type"] == "direct" ? "dev" : "bridge"]
        }
    }

    /// All but the processor.
    var needs: [GuestNeed] {
        var found: [(GuestNeed.Kind, String?)] = [
            (.hypervisor, xml["type"]), (.machine, xml.element(at: ["os", "type"])?["machine"]),
        ]
        for name in ["kernel", "initrd", "loader"] { found.append((.file, xml.element(at: ["os", name])?.text)) }
        for device in devices {
            guard let source = device.child("source") else { continue }
            if device.name == "interface" {
                // The target may back the same network with another bridge.
                found.append(source["network"].map { (.network, $0) } ?? (.link, source["bridge"]))
                if source["network"] == nil, device["type"] == "direct" { found.append((.link, source["dev"])) }
            } else if device.name == "disk", source["startupPolicy"] ?? "mandatory" == "mandatory" {
                for layer in device.descendants("source") {
                    let path = layer["file"] ?? layer["dev"]
                    found += [(.pool, layer["pool"]), (path?.hasPrefix("/dev/") == true ? .device : .file, path)]
                }
            }
        }
        return found.compactMap { kind, name in name.map { GuestNeed(kind: kind, name: $0) } }
    }

    var writableDisks: [XMLTree] {
        devices.filter {
            $0.name == "disk" && $0.child("source") != nil && $0.child("readonly") == nil
                && $0.child("shareable") == nil
        }
    }

    var hasVirtiofs: Bool { devices.contains { $0.name == "filesystem" && $0.child("driver")?["type"] == "virtiofs" } }

    /// USB and mediated devices, failover teams and VFIO variant drivers can migrate.
    private var obstacle: String? {
        for device in devices where device.child("teaming") == nil && device.child("driver")?["model"] == nil {
            if device.name == "hostdev", let type = device["type"], ["pci", "scsi", "scsi_host"].contains(type) {
                return "a passed-through \(type.uppercased()) device (hostdev)"
            }
            if device.name == "interface", device["type"] == "hostdev" { return "a passed-through network device" }
        }
        let hasInvariantTSC = xml.child("cpu").map { CPUFeatures.applying($0, to: []).contains("invtsc") } ?? false
        let hasFrequency = xml.child("clock")?.children.contains { $0["frequency"] != nil } ?? false
        return hasInvariantTSC && !hasFrequency ? "the CPU feature invtsc without a fixed TSC frequency" : nil
    }
}
