internal import Cluster
internal import LinuxAccess

/// A guest's UEFI variables or TPM state, which libvirt keeps on the host instead of on the guest's disks.
struct FirmwareFile: Equatable {
    let label: String
    let path: String

    static func all(of domain: DomainText) -> [FirmwareFile] {
        var found: [FirmwareFile] = []
        let system: XMLTree? = domain.xml.child("os")
        let (loader, variables): (XMLTree?, XMLTree?) = (system?.child("loader"), system?.child("nvram"))
        if system?["firmware"] == "efi" || loader?["type"] == "pflash", loader?["stateless"] != "yes",
            variables?["type"] ?? "file" == "file"
        {
            let named: String = variables?.child("source")?["file"] ?? variables?.text ?? ""
            let standard: String =
                "/var/lib/libvirt/qemu/nvram/\(domain.name ?? "")_VARS.\(variables?["format"] == "qcow2" ? "qcow2" : "fd")"
            found.append(FirmwareFile(label: "UEFI variables", path: named.hasPrefix("/") ? named : standard))
        }
        if let tpm: XMLTree = domain.emulatedTPMs.first, let uuid: String = domain.xml.child("uuid")?.text {
            let (folder, file): (String, String) = tpm["version"] == "1.2" ? ("tpm1.2", "tpm") : ("tpm2", "tpm2")
            let place: String = tpm.child("source")?["path"] ?? "/var/lib/libvirt/swtpm/\(uuid.lowercased())/\(folder)"
            found.append(
                FirmwareFile(
                    label: "TPM state",
                    path: tpm.child("source")?["type"] == "file" ? place : "\(place)/\(file)-00.permall"))
        }
        return found
    }

    /// Those of which each node needs a copy.
    static func unshared(of domains: [String: DomainText], in cib: CIBReading) async -> [String: [FirmwareFile]] {
        let files: [String: [FirmwareFile]] = domains.mapValues(all)
        let own: Set<String> = await unshared(among: files.values.joined().map(\.path), in: cib)
        return files.mapValues { $0.filter { own.contains($0.path) } }
    }

    /// The paths that are not on shared or cluster-managed storage.
    static func unshared(among paths: [String], in cib: CIBReading) async -> Set<String> {
        let mounts: [[Substring]] = cib.primitives.filter { $0.type == "Filesystem" }.compactMap {
            $0.parameters["directory"]?.split(separator: "/")
        }
        return await DomainCheck().unshared(among: paths).filter { path in
            !mounts.contains { path.split(separator: "/").starts(with: $0) }
        }
    }

    /// Of this node's copy.
    var digest: String {
        (try? TextFile.read(path, limit: SubprocessRunner.outputLimit)).map(ShortDigest.of(bytes:))
            ?? GuestChecks.missing
    }
}
