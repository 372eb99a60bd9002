internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Connects to each node's libvirt as a live migration from this node would.
enum MigrationLoginCheck {
    /// - Parameter targets: the node behind each URI.
    static func diagnoses(_ targets: [String: String], from local: String, deadline: Duration) async -> [Check] {
        guard SystemProgram.path(of: "virsh") != nil else { return [] }
        return await withTaskGroup(of: Check.self) { group in
            for (uri, node) in targets {
                group.addTask {
                    var hypervisor: Hypervisor = Hypervisor(remote: uri)
                    hypervisor.deadline = deadline
                    let result: CommandResult = await hypervisor.result(["list"])
                    guard !result.succeeded else {
                        return Check(.ok, .migrationLogin, node, "\(local) can log in to libvirt on \(node).")
                    }
                    return Check(
                        .fail, .migrationLogin, node,
                        "No guest can migrate from \(local) to \(node) (\(result.complaint)). \(Hypervisor.loginAdvice(for: uri))",
                        affects: .evacuation, run: ["virsh --connect \(uri.shellWord) list"])
                }
            }
            var found: [Check] = []
            for await diagnosis in group { found.append(diagnosis) }
            return found.sorted { $0.subject < $1.subject }
        }
    }
}
