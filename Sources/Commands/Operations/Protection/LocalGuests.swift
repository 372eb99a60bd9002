internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// The guests that run on this node, against the cluster's definitions of them.
struct LocalGuests {
    private let hypervisor: Hypervisor
    private let running: [String]
    /// By domain name.
    private let files: [String: String]

    /// Empty without libvirt.
    init(_ cib: CIBReading, on hypervisor: Hypervisor = Hypervisor(deadline: .seconds(60))) async {
        self.hypervisor = hypervisor
        files = Self.definitionFiles(in: cib)
        running = String(decoding: await hypervisor.result(["list", "--name"]).output, as: UTF8.self).split(
            separator: "\n"
        ).map(String.init)
    }

    /// A device that was attached to the running guest survives migrations, but not a crash.
    func diagnoses() async -> [Diagnosis] {
        var found: [Diagnosis] = []
        for name in running where files[name] != nil {
            found += compare(name, live: await hypervisor.result(["dumpxml", "--domain", name]).output)
        }
        return found
    }

    private func compare(_ name: String, live: [UInt8]) -> [Diagnosis] {
        guard let file: String = files[name],
            let stored: String = try? DomainText(GuestFiles.text(file) ?? "").deviceSummary,
            let current: String = try? DomainText(String(decoding: live, as: UTF8.self)).deviceSummary,
            stored != current
        else { return [] }
        return [
            Diagnosis(
                .warn, "guest-definition", name, "\(name) runs with \(current), but would restart with \(stored).",
                run: ["editor \(file.shellWord)   # on every node"])
        ]
    }

    /// A drain does not move them.
    static func unmanaged(among running: [String], in cib: CIBReading) -> [String] {
        let files: [String: String] = definitionFiles(in: cib)
        return running.filter { files[$0] == nil }
    }

    static func definitionFiles(in cib: CIBReading) -> [String: String] {
        cib.primitives.filter { $0["type"] == "VirtualDomain" }.compactMap { CIBReading.parameters(of: $0)["config"] }
            .reduce(into: [:]) { files, path in
                if let name: String = GuestFiles.domainName(in: path) { files[name] = path }
            }
    }
}
