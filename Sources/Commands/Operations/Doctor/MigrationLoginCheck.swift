internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Connects to each node's libvirt as a live migration from this node would.
enum MigrationLoginCheck {
    static func diagnoses(_ cib: CIBReading, from local: String, runner: any CommandRunner, deadline: Duration) async
        -> [Diagnosis]
    {
        guard cib.primitives.contains(where: { $0["type"] == "VirtualDomain" }), LocalNode.path(of: "virsh") != nil,
            let targets: [String: String] = try? await GuestMigrations(from: local, in: cib, runner: runner).targets
        else { return [] }
        return await withTaskGroup(of: Diagnosis.self) { group in
            for (uri, node) in targets {
                group.addTask {
                    var hypervisor: Hypervisor = Hypervisor(remote: uri)
                    hypervisor.deadline = deadline
                    let result: CommandResult = await hypervisor.result(["list"])
                    guard !result.succeeded else {
                        return Diagnosis(.ok, "migration-login", node, "\(local) can log in to libvirt on \(node).")
                    }
                    return Diagnosis(
                        .fail, "migration-login", node,
                        "No guest can migrate from \(local) to \(node) (\(result.complaint)). \(Hypervisor.loginAdvice(for: uri))",
                        affects: .evacuation, run: ["virsh --connect \(uri.shellWord) list"])
                }
            }
            var found: [Diagnosis] = []
            for await diagnosis in group { found.append(diagnosis) }
            return found.sorted { $0.subject < $1.subject }
        }
    }
}
