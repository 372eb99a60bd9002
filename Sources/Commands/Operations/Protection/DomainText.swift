internal import Cluster

/// A domain's XML as libvirt prints it. It is edited as text, which keeps other programs' namespaces, and the layout that
/// the resource agent's grep expects.
struct DomainText {
    struct Disk: Equatable {
        /// "vda".
        let target: String
        let format: String
        /// nil for a network disk, and for a volume until it is looked up.
        var path: String?
        /// The arguments of `virsh vol-path`.
        let volume: [String]?
        let isNetwork: Bool
        /// It holds its guest's data unchanged: it is neither encrypted by QEMU nor passed through.
        let isPlain: Bool
    }

    let text: String
    let xml: XMLTree

    init(_ text: String) throws {
        self.text = text
        xml = try XMLTree(parsing: Array(text.utf8))
    }

    var digest: String { ShortDigest.of(text) }

    var emulatedTPMs: [XMLTree] {
        xml.descendants("tpm").compactMap { $0.child("backend") }.filter { $0["type"] == "emulator" }
    }

    /// What hot-plugging changes: "the disks vda, vdb and 1 network interface(s)".
    var deviceSummary: String {
        "the disks \(writableDisks.map(\.target).sorted().joined(separator: ", ")) and \(xml.child("devices")?.children("interface").count ?? 0) network interface(s)"
    }

    var writableDisks: [Disk] {
        (xml.child("devices")?.children("disk") ?? []).compactMap { disk in
            guard disk.child("readonly") == nil, let source = disk.child("source"),
                let target = disk.child("target")?["dev"]
            else { return nil }
            return Disk(
                target: target, format: disk.child("driver")?["type"] ?? "raw", path: source["file"] ?? source["dev"],
                volume: source["volume"].map { ["--vol", $0, "--pool", source["pool"] ?? ""] },
                isNetwork: disk["type"] == "network",
                isPlain: disk.descendants("encryption").isEmpty && disk.descendants("slice").isEmpty
                    && disk["device"] != "lun")
        }
    }

    /// - Parameter devices: the block device for each target that changes.
    func replacingDisks(_ devices: [String: String]) throws -> String {
        var lines: [Substring] = text.split(separator: "\n", omittingEmptySubsequences: false)
        let first: Int = lines.lastIndex(of: "  <devices>") ?? 0
        for start in lines.indices.reversed().filter({ $0 > first && lines[$0].hasPrefix("    <disk ") }) {
            guard let end: Int = lines[start...].firstIndex(of: "    </disk>") else { continue }
            var disk: XMLTree = try XMLTree(parsing: Array(lines[start...end].joined().utf8))
            guard let device: String = devices[disk.child("target")?["dev"] ?? ""] else { continue }
            var driver: XMLTree = disk.child("driver") ?? XMLTree("driver", ["name": "qemu"])
            // The host's cache would hold stale blocks after a migration.
            (disk["type"], driver["type"], driver["cache"]) = ("block", "raw", "none")
            driver.children.removeAll { $0.name == "metadata_cache" }
            disk.children =
                [driver, XMLTree("source", ["dev": device])]
                + disk.children.filter { !["driver", "source", "backingStore"].contains($0.name) }
            lines.replaceSubrange(start...end, with: ["    \(disk.serialised)"])
        }
        return lines.joined(separator: "\n")
    }
}
