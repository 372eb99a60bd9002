internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// The logins to the other nodes' BMCs that one run of setup makes.
struct PeerChecks {
    private let request: SetupRequest
    private let console: Console
    /// For devices that are to be created, converted or enrolled.
    private var pending: [String: PeerBMCCheck] = [:]
    /// For enrolled devices that this node has not used yet, or whose password it lacks.
    private var enrolled: [String: PeerBMCCheck] = [:]

    init(_ request: SetupRequest, console: Console) {
        (self.request, self.console) = (request, console)
    }

    var devices: [String: NodeReport.Device] { pending.mapValues(\.device) }
    var verified: Set<String> { Set(enrolled.keys) }
    var steps: [String] { Set(all.flatMap(\.steps)).sorted() }

    private var all: [PeerBMCCheck] { Array(pending.values) + enrolled.values }

    mutating func check(_ task: FenceTask, of peer: String) throws {
        guard pending[peer] == nil else { return }
        pending[peer] = try PeerBMCCheck(
            task, peer: peer, given: request.bmcOptions(of: peer), console: console, earlier: all)
    }

    /// A failure for a node that is offline or has no agent is only a note.
    mutating func checkAll(in cib: CIBReading, facts: SetupPlan.Facts) throws {
        let access: FenceAccess? = facts.isPair(cib) ? nil : try FenceAccess(cib)
        for peer in facts.peers {
            let task: FenceTask? = FenceTask(for: peer, in: cib)
            if task == nil { try requireSameAddress(of: peer, in: cib) }
            let device: ConfiguredDevice? =
                task?.device ?? FenceTask.bmcDevices(of: peer, in: cib).first { $0.type == "fence_forewarn" }
            if let device, access?.candidates(for: device.id, target: peer).contains(facts.local) == false { continue }
            // Not an error, because this run may add the fencing level that takes over.
            if task == nil, let device, let disproof: String = device.disproof(for: peer) {
                console.say("\(device.id) cannot fence \(peer): \(disproof).", label: "Note: ")
                if device.text("password_file").map(FileName.exists) != false { continue }
            }
            do {
                if let task {
                    if facts.converts || !task.isConversion { try check(task, of: peer) }
                } else if let device,
                    access.map({ $0.hosts(of: device.id)?.contains(facts.local) != true }) == true
                        || device.text("password_file").map(FileName.exists) == false
                {
                    enrolled[peer] = try PeerBMCCheck(
                        .enrol(device), peer: peer, given: [:], console: console, earlier: all)
                }
            } catch  where facts.agentless.contains(peer) {
                console.say("Skipping \(peer), which is offline or runs no Forewarn. \(error)", label: "Note: ")
            }
        }
    }

    mutating func storePasswords() throws {
        for peer in pending.keys { try pending[peer]?.storePassword() }
        for peer in enrolled.keys { try enrolled[peer]?.storePassword() }
    }

    private func requireSameAddress(of peer: String, in cib: CIBReading) throws(OperationsError) {
        guard let address = request.bmcOptions(of: peer)["ip"],
            let device = FenceTask.bmcDevices(of: peer, in: cib).first,
            device.text("ip") != address
        else { return }
        throw OperationsError(
            "\(device.id) is already enrolled with another address than \(address). If the BMC has moved, run: "
                + ClusterSetting(.parameter(of: device.id), "ip", address).command.line)
    }
}
