/// How a fence agent isolates a node, by its resource type.
package enum FenceAgentKind: Equatable, Sendable {
    /// Talks to one server's management controller, which loses power with the server.
    case bmc
    /// Cuts the node off from shared disks. It has to be unfenced when it returns.
    case storage
    /// Writes a message to a disk, and relies on the node's watchdog.
    case sbd
    /// Waits for a message from the node's crash kernel, and powers nothing off.
    case listener
    /// Only decides whether the other devices of its level are used.
    case heuristic
    /// Cannot isolate a dead node, for this reason.
    case unfit(String)
    /// Outlets, hypervisors, clouds, and agents that are not known here.
    case other

    /// fence_ipmilan and its other names, which take the same options.
    package static let ipmiAgents: Set<String> = [
        "fence_idrac", "fence_ilo3", "fence_ilo4", "fence_ilo5", "fence_imm", "fence_ipmilan", "fence_ipmilanplus",
    ]

    /// Agents of switched power strips.
    package static let outletAgents: Set<String> = [
        "fence_apc", "fence_apc_snmp", "fence_cdu", "fence_cyberpower_ssh", "fence_eaton_snmp", "fence_eaton_ssh",
        "fence_emerson",
        "fence_eps", "fence_ipdu", "fence_lindypdu", "fence_netio", "fence_raritan", "fence_raritan_px3",
        "fence_tripplite_snmp", "fence_wti",
    ]

    private static let bmcAgents: Set<String> = ipmiAgents.union([
        "fence_forewarn", "fence_redfish", "fence_ilo", "fence_ilo2", "fence_ilo_mp", "fence_ilo_ssh",
        "fence_ilo3_ssh", "fence_ilo4_ssh", "fence_ilo5_ssh", "fence_drac", "fence_rsa", "fence_rsb", "fence_alom",
        "fence_amt", "fence_amt_ws", "external/ipmi", "external/riloe", "external/drac5", "external/ibmrsa",
        "external/ibmrsa-telnet", "ipmilan",
    ])

    init(type: String) {
        self =
            switch type {
            case "fence_scsi", "fence_mpath", "fence_nvme": .storage
            case "fence_sbd", "external/sbd": .sbd
            case "fence_kdump", "external/kdumpcheck": .listener
            case "ssh", "external/ssh", "fence_ssh", "suicide":
                .unfit("it needs the node's own cooperation, so it cannot power off one that hangs or is cut off")
            case "meatware", "fence_manual": .unfit("it waits for a person to confirm the power-off")
            case "null", "fence_dummy", "fence_true", "fence_false": .unfit("it is a test agent and powers nothing off")
            case _ where type.hasPrefix("fence_heuristics"): .heuristic
            default: Self.bmcAgents.contains(type) ? .bmc : .other
            }
    }

    package var isolates: Bool { refusal == nil }

    /// Why it isolates no node by itself; nil if it does.
    var refusal: String? {
        switch self {
        case .listener: "it only waits for a message from the crash kernel and powers nothing off"
        case .heuristic: "it only tests a condition and powers nothing off"
        case .unfit(let reason): reason
        case .bmc, .storage, .sbd, .other: nil
        }
    }
}
