internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// The libvirt guests that a drain leaves running, because the cluster does not manage them.
package enum RemainingGuests {
    /// Why the drained node must not be powered off; nil if it may.
    package static func risk(on name: String, isLocal: Bool) async -> String? {
        guard let guests: [String] = await names(on: name, isLocal: isLocal) else {
            return "libvirt does not answer, so guests may still run there"
        }
        return guests.isEmpty ? nil : "it still runs guests outside the cluster: \(guests.joined(separator: ", "))"
    }

    private static func names(on name: String, isLocal: Bool) async -> [String]? {
        guard FileName.exists("/run/libvirt") else { return [] }
        let node: LocalNode = LocalNode()
        if isLocal {
            // A read-only connection also works for an operator who is not root.
            let list: [String] = ["virsh", "--readonly", "--connect", "qemu:///system", "list", "--name"]
            let result: CommandResult = await node.run(list, deadline: .seconds(60))
            guard result.ending != .timedOut else { return nil }
            return result.output.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
                .sorted()
        }
        guard let cib: CIBReading = try? await node.cluster.read() else { return [] }
        // The report may still list the guests that have just left.
        let managed: [String: String] = LocalGuests.definitionFiles(in: cib)
        guard !managed.isEmpty, let running: [String] = try? await node.cluster.domains(on: name) else { return [] }
        return running.filter { managed[$0] == nil }
    }
}
