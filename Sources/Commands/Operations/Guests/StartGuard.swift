internal import HealthModel

/// Whether libvirt may start or receive a domain that is one of the cluster's guests, or writes to the disks of one (I7).
struct StartGuard {
    /// What Pacemaker does with the guest.
    enum Control {
        /// Its resource agent is starting it here.
        case starts
        /// Its resource agent is migrating it here.
        case migrates
        /// It counts the guest as running here, or may be migrating it here, so it follows.
        case expects
        /// The guest is unmanaged.
        case none
        /// The guest is disabled, and runs nowhere.
        case keepsStopped
        case keepsElsewhere
        /// It does not run on this node.
        case unknown
    }

    /// What a node says of the guest.
    enum Answer {
        case runs
        /// It runs there, and is being migrated away.
        case sends
        case doesNotRun
        case silent
    }

    let guest: String
    let resource: String
    /// The name in libvirt, which differs for another domain on the guest's disks.
    let domain: String
    let local: String
    let control: Control

    /// A migration leaves no second copy, but Pacemaker would start one.
    /// - Parameter ask: shows whether it is a migration at all. The hook can only suspect that.
    func refusalToReceive(ask: () async -> [String: Answer]) async -> String? {
        guard domain == guest, [.migrates, .expects, .none].contains(control) else {
            return refusal ?? "\(guest) is protected by the cluster, which would not follow this migration. \(move)"
        }
        guard control != .migrates else { return nil }
        let answers: [String: Answer] = await ask()
        return answers.values.contains(.sends) ? nil : objection(in: answers, toleratesSilence: control == .expects)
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
        // Pacemaker has stopped the guest on a silent node, or has had that fenced.
        return objection(in: await ask(), toleratesSilence: control == .starts)
    }

    private func objection(in answers: [String: Answer], toleratesSilence: Bool) -> String? {
        if let host: String = answers.filter({ [.runs, .sends].contains($0.value) }).keys.min() {
            return "\(guest) is running on \(host), and a second writer would destroy its disks. "
                + "To make the cluster look again, run: crm_resource --refresh --resource \(resource.shellWord)"
        }
        guard !toleratesSilence, let silent: String = answers.filter({ $0.value == .silent }).keys.min() else {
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
