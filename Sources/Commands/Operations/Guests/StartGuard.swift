internal import HealthModel

/// Whether libvirt may start or receive a domain that is one of the cluster's guests, or writes to the disks of one (I7).
struct StartGuard {
    /// What Pacemaker does with the guest.
    enum Control {
        /// Its resource agent is starting it here.
        case starts
        /// It counts the guest as running here, or is migrating it here, so it follows.
        case expects
        /// The guest is unmanaged.
        case none
        /// The guest is disabled, and runs nowhere.
        case keepsStopped
        case keepsElsewhere
        /// It does not run on this node.
        case unknown
    }

    /// What another node says of the guest.
    enum Answer { case runs, doesNotRun, silent }

    let guest: String
    let resource: String
    /// The name in libvirt, which differs for another domain on the guest's disks.
    let domain: String
    let local: String
    let control: Control

    /// A migration leaves no second copy, but Pacemaker would start one.
    var refusalToReceive: String? {
        if domain == guest, [.expects, .none].contains(control) { return nil }
        return refusal
            ?? "\(guest) is protected by the cluster, which would not follow this migration. \(move)"
    }

    /// - Parameter ask: is called only if the answers matter.
    func refusalToStart(ask: () async -> [String: Answer]) async -> String? {
        if let refusal { return refusal }
        if domain == guest, control == .keepsElsewhere {
            return "\(guest) is protected by the cluster, which decides where it runs. \(move)"
        }
        if domain == guest, control == .keepsStopped {
            return
                "\(guest) is protected by the cluster, and disabled there. To start it, run: pcs resource enable \(resource.shellWord)"
        }
        let answers: [(key: String, value: Answer)] = await ask().sorted { $0.key < $1.key }
        if let host: String = answers.first(where: { $0.value == .runs })?.key {
            return "\(guest) is running on \(host), and a second copy would destroy its disks. "
                + "To make the cluster look again, run: crm_resource --refresh --resource \(resource.shellWord)"
        }
        // Pacemaker has stopped the guest there, or has had the node fenced.
        guard control != .starts, let silent: String = answers.first(where: { $0.value == .silent })?.key else {
            return nil
        }
        return "\(guest) may be running on \(silent), whose libvirt does not answer. Let the cluster start it."
    }

    private var move: String {
        "To move it here, run: crm_resource --move --resource \(resource.shellWord) --node \(local.shellWord) && "
            + "crm_resource --wait && crm_resource --clear --resource \(resource.shellWord)"
    }

    private var refusal: String? {
        if control == .unknown {
            return "\(guest) is protected by the cluster, and may be running on another node. "
                + "Pacemaker does not answer on \(local): run forewarn rejoin there."
        }
        guard domain != guest, ![.none, .keepsStopped].contains(control) else { return nil }
        return "\(domain) would write to a disk of the protected guest \(guest). "
            + "Stop that first: pcs resource disable \(resource.shellWord)"
    }
}
