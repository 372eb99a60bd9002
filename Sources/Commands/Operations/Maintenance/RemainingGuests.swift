internal import Cluster
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// The libvirt guests that a drain leaves running, because the cluster does not manage them.
package enum RemainingGuests {
    /// libvirt keeps NAME.xml here for each running guest.
    private static let statusFolder: String = "/run/libvirt/qemu"
    private static var hasLibvirt: Bool { FileName.exists("/run/libvirt") }

    /// Why the drained node must not be powered off; nil if it may.
    package static func risk(on name: String, isLocal: Bool) async -> String? {
        guard let guests: [String] = await (isLocal ? runningHere() : unmanaged(on: name)) else {
            return isLocal
                ? "libvirt does not answer, so guests may still run there"
                : "its guests outside the cluster cannot be checked from here. Run forewarn drain on \(name)"
        }
        return guests.isEmpty ? nil : "it still runs guests outside the cluster: \(guests.joined(separator: ", "))"
    }

    /// nil if unknown.
    static func runningHere() async -> [String]? {
        guard hasLibvirt else { return [] }
        // A read-only connection also works for an operator who is not root.
        if let names: [String] = try? await Hypervisor(deadline: .seconds(60), isReadOnly: true).names() {
            return names
        }
        // Guests keep running while libvirt is stopped or hangs.
        guard FileName.exists(statusFolder) else { return [] }
        return try? FileManager.default.contentsOfDirectory(atPath: statusFolder).filter { $0.hasSuffix(".xml") }
            .map { String($0.dropLast(".xml".count)) }.sorted()
    }

    private static func unmanaged(on name: String) async -> [String]? {
        let cluster: ClusterAccess = LocalNode().cluster
        guard let cib: CIBReading = try? await cluster.read(),
            cib.primitives.contains(where: { $0["type"] == "VirtualDomain" })
        else { return hasLibvirt ? nil : [] }
        // The report may still list the guests that have just left.
        return try? await cluster.domains(on: name).map { GuestFiles.unmanaged(among: $0, in: cib) }
    }
}
