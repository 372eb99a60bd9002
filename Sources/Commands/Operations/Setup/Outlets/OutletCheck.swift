internal import Cluster
internal import HealthModel

/// Finds outlets whose "off" would not mean that their node is off.
struct OutletCheck {
    let fencing: FencingConfiguration

    static func shared(_ first: Outlet, _ second: Outlet) -> String {
        first.node == second.node
            ? "\(first.node) has \(first) twice, so another supply would stay on. Give each supply its own outlet."
            : "\(first.node) and \(second.node) both have \(first), so fencing could switch off the wrong node. Give each supply its own outlet."
    }

    static func readsOff(_ outlet: Outlet) -> String {
        "\(outlet.node) would count as fenced while it runs: \(outlet) reads OFF, as does an outlet that does not exist. Correct its number, or switch it on."
    }

    static func tooFew(_ outlets: Int, supplies: Int, of node: String) -> String {
        "\(node) has \(supplies) power supplies but only \(outlets) \(outlets == 1 ? "outlet" : "outlets"), so it would keep running while it counts as fenced."
    }

    /// What the CIB alone shows.
    func diagnoses(of node: String) -> [Check] {
        let levels: [[Outlet]] = Outlet.levels(of: node, in: fencing)
        guard !levels.isEmpty else { return [] }
        let others: [Outlet] = fencing.nodes.filter { $0 != node }.flatMap { Outlet.all(of: $0, in: fencing) }
        var rows: [Check] = []
        for level in levels {
            // Before Pacemaker 1.1.14 a level listed each outlet again, to switch it back on.
            let cutting: [Outlet] = level.filter { outlet in
                !fencing.devices.contains {
                    $0.id == outlet.device && [$0.text("action"), $0.text("pcmk_reboot_action")].contains("on")
                }
            }
            for (index, outlet) in cutting.enumerated() {
                if let twin = (cutting[..<index] + others).first(where: { $0.identity() == outlet.identity() }) {
                    rows.append(row(.fail, node, Self.shared(outlet, twin)))
                } else if outlet.agent == "fence_apc_snmp",
                    cutting[..<index].contains(where: { $0.device == outlet.device })
                {
                    rows.append(
                        row(
                            .warn, node,
                            "\(outlet.device) has several plugs for \(node), but fence_apc_snmp 4.12 switches only the first and reports success. Use one device for each outlet, all in one level."
                        ))
                }
            }
        }
        if levels.joined().contains(where: SNMPSecrets.areExposed) {
            rows.append(
                row(
                    .warn, node,
                    "The outlet devices of \(node) show their SNMP secrets to local users. Run forewarn setup again with the same --outlet options."
                ))
        }
        if fencing.attempts(on: node).first?.level != nil, Set(levels.map { Set($0.map { $0.identity() }) }).count > 1 {
            rows.append(
                row(
                    .warn, node,
                    "The outlets of \(node) are in different fencing levels, and Pacemaker stops after the first that succeeds. Put the outlets of all supplies into one level."
                ))
        }
        return rows.removingDuplicates
    }

    /// Asks the strips and the BMCs about the running nodes.
    func liveDiagnoses(of nodes: [String], from local: String, supplies: (String) throws -> Int) async -> [Check] {
        let outlets: [Outlet] = nodes.flatMap { Outlet.all(of: $0, in: fencing) }
        var rows: [Check] = []
        for (outlet, state) in zip(outlets, await Outlet.states(of: outlets)) {
            switch state {
            case .success(let isOn): if !isOn { rows.append(row(.fail, outlet.node, Self.readsOff(outlet))) }
            case .failure(let error):
                rows.append(row(fencing.permits(outlet.device, on: local) ? .warn : .skip, outlet.node, "\(error)"))
            }
        }
        let identities: [String] = outlets.map { $0.identity(resolving: true) }
        for (outlet, identity) in zip(outlets, identities) {
            for (twin, other) in zip(outlets, identities)
            where other == identity && twin.identity() != outlet.identity() {
                rows.append(row(.fail, outlet.node, Self.shared(outlet, twin)))
            }
        }
        for node in nodes {
            guard let fewest = Outlet.levels(of: node, in: fencing).map({ Set($0.map { $0.identity() }).count }).min()
            else { continue }
            do {
                let count: Int = try supplies(node)
                if count > fewest {
                    rows.append(
                        row(
                            .fail, node,
                            Self.tooFew(fewest, supplies: count, of: node)
                                + " Put an outlet for each supply into one level."))
                } else if !rows.contains(where: { $0.subject == node }), diagnoses(of: node).isEmpty {
                    rows.append(row(.ok, node, "\(node) has an outlet for each power supply, and each reads ON."))
                }
            } catch {
                rows.append(row(.skip, node, "The power supplies of \(node) cannot be counted from here. \(error)"))
            }
        }
        return rows
    }

    private func row(_ status: Check.Status, _ node: String, _ text: String) -> Check {
        Check(status, .outlets, node, text, affects: .crashRecovery)
    }
}
