internal import LinuxAccess

/// What a definition file needs of the host that starts it.
struct StartNeeds {
    /// An object of libvirt's that the definition refers to.
    struct Reference {
        let kind: String
        let name: String
        /// The virsh command that lists such objects.
        let listing: [String]
    }

    let xml: XMLTree

    private var devices: [XMLTree] { xml.child("devices")?.children ?? [] }
    private var consoles: [XMLTree] { devices.filter { $0.name == "graphics" } }

    var needs: [GuestNeed] {
        var files: [String?] = [
            xml.element(at: ["devices", "emulator"])?.text, xml.element(at: ["os", "nvram"])?["template"],
        ]
        files += devices.filter { $0.name == "filesystem" }.map { $0.child("source")?["dir"] }
        if devices.contains(where: { $0.name == "tpm" && $0.child("backend")?["type"] == "emulator" }) {
            files += ["/usr/bin/swtpm", "/usr/bin/swtpm_setup"]
        }
        let networks: [String] = consoles.flatMap { $0.children("listen") }.compactMap { $0["network"] }
        let all: [GuestNeed] =
            DomainDefinition(xml: xml).needs + files.compactMap { $0.map { GuestNeed(kind: .file, name: $0) } }
            + networks.map { GuestNeed(kind: .network, name: $0) }
        return all.filter { !$0.name.allSatisfy(\.isWhitespace) }
    }

    var references: [Reference] {
        let disks: [XMLTree] = devices.filter { $0.name == "disk" }.compactMap { $0.child("source") }
        let volumes: [Reference] = disks.filter { $0["startupPolicy"] ?? "mandatory" == "mandatory" }.compactMap {
            source in
            source["volume"].map {
                Reference(kind: "storage volume", name: $0, listing: ["vol-list", "--pool", source["pool"] ?? ""])
            }
        }
        let secrets: [String] =
            xml.descendants("secret").compactMap { $0["uuid"]?.lowercased() ?? $0["usage"] }
            + xml.descendants("encryption").compactMap { $0["secret"] }
        let filters: [String] = xml.descendants("filterref").compactMap { $0["filter"] }
        return volumes + secrets.map { Reference(kind: "libvirt secret", name: $0, listing: ["secret-list"]) }
            + filters.map { Reference(kind: "network filter", name: $0, listing: ["nwfilter-list"]) }
    }

    /// The options of `virsh domcapabilities`, if libvirt has to choose a UEFI firmware.
    var uefiSelection: [String]? {
        guard xml.child("os")?["firmware"] == "efi" else { return nil }
        let type: XMLTree? = xml.element(at: ["os", "type"])
        let options: [(String, String?)] = [
            ("virttype", xml["type"]), ("arch", type?["arch"]), ("machine", type?["machine"]),
        ]
        return options.compactMap { name, value in value.map { "--\(name)=\($0)" } }
    }

    /// Those of its consoles and serial ports, without the addresses that every host has.
    var listenAddresses: Set<String> {
        let named: [String] =
            consoles.compactMap { $0["listen"] }
            + consoles.flatMap { $0.children("listen") }.compactMap { $0["address"] }
            + devices.flatMap { $0.children("source") }.filter { $0["mode"] == "bind" }.compactMap { $0["host"] }
        return Set(named.filter { !$0.isEmpty }.map { InternetAddress.find($0) ?? $0 })
            .filter { !["0.0.0.0", "::", "::1"].contains($0) && !$0.hasPrefix("127.") }
    }
}
