package import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// The libvirt guests that a drain leaves running, because the cluster does not manage them.
package enum RemainingGuests {
    private static let request: String = "/run/forewarn-actuator/" + OutsideGuestWatch.shutdownRequest

    static var isShutdownRequested: Bool { FileName.exists(request) }

    /// Why the drained node must not be powered off; nil if it may.
    package static func risk(on name: String, in status: StatusDocument) -> String? {
        let isReporting: Bool = status.peer.contains { $0.node == name && $0.freshness == .fresh }
        let report: [String]? = isReporting ? status.cluster.nodes.first { $0.name == name }?.outsideGuests : nil
        // On a drained node, every guest is outside the cluster.
        guard let guests: [String] = name == status.node ? RunningGuests().names : report else {
            return
                "it has not reported whether it runs guests outside the cluster. Run forewarn drain on \(name)"
        }
        return guests.isEmpty ? nil : "it still runs guests outside the cluster: \(guests.listed)"
    }

    /// Presses the power button of each, if the actuator has asked for that. No guest is forced off.
    static func shutDownIfRequested(on local: String, _ cib: CIBReading, say: (String) -> Void) async {
        guard isShutdownRequested, (try? FileName.remove(request)) != nil else { return }
        for name in RunningGuests().outside(cib, on: local) ?? [] {
            do {
                try await Hypervisor(deadline: .seconds(30)).virsh(["shutdown", "--domain", name])
                say("Asked \(name) to shut down, because \(local) is about to be powered off.")
            } catch {
                say("\(name) was not shut down. \(error)")
            }
        }
    }
}
