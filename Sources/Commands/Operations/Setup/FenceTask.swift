internal import Cluster

/// What a node lacks for an enrolled fence_forewarn device.
enum FenceTask {
    case create
    case convert(ConfiguredDevice)
    case enrol(ConfiguredDevice)

    /// nil if the node has such a device, or is fenced by means that setup leaves alone.
    init?(for node: String, in cib: CIBReading) {
        let own = Self.bmcDevices(of: node, in: cib)
        if let device = own.first(where: { $0.type == "fence_forewarn" }) {
            guard device.pin == nil else { return nil }
            self = .enrol(device)
        } else if let device = own.first {
            self = .convert(device)
        } else {
            // A watchdog alone is a way, but no reason to do without the BMC.
            let ways: [FencingConfiguration.Way] = FencingConfiguration(cib).ways(to: node)
            guard !ways.compactMap(\.device).contains(where: { $0.isEnabled && $0.kind.isolates && $0.mayTarget(node) })
            else { return nil }
            self = .create
        }
    }

    /// Enabled devices for this node alone that are plain resources: not in a group or clone, not from a template.
    static func dedicatedDevices(of node: String, in cib: CIBReading) -> [ConfiguredDevice] {
        let plain = cib.section("resources").filter { $0["template"] == nil }.map { $0["id"] }
        return ConfiguredDevice.devices(in: cib.tree).filter {
            plain.contains($0.id) && $0.isEnabled && $0.kind.isolates && !$0.needsUnfencing && $0.mayTarget(node)
                && Set($0.targets.map { $0.lowercased() }) == [node.lowercased()]
        }
    }

    /// Those of them that are ours, or can be converted.
    static func bmcDevices(of node: String, in cib: CIBReading) -> [ConfiguredDevice] {
        dedicatedDevices(of: node, in: cib).filter {
            FenceAgentKind.ipmiAgents.union(["fence_forewarn", "fence_redfish"]).contains($0.type)
        }
    }

    var device: ConfiguredDevice? {
        switch self {
        case .create: nil
        case .convert(let device), .enrol(let device): device
        }
    }

    var isConversion: Bool { if case .convert = self { true } else { false } }

    func summary(for node: String) -> String {
        switch self {
        case .create: "create the fence device of \(node)"
        case .enrol(let device): "enrol the BMC of \(device.id)"
        case .convert(let device): "convert \(device.id) to fence_forewarn"
        }
    }

    static func keptNote(for node: String) -> String {
        "\(node) keeps its fence device: setup converts only plain devices for one BMC."
    }

    static func unconvertedNote(for device: ConfiguredDevice) -> String {
        "\(device.id) keeps using \(device.type). Add --convert to change it to fence_forewarn."
    }

    /// Differs once the operator has pointed the device elsewhere, which makes an earlier check void.
    var basis: String {
        guard let device else { return "" }
        return ([device.id] + ["ip", "ipport", "plug", "username", "systems_uri"].map { device.text($0) ?? "" })
            .joined(separator: " ")
    }

    /// Replacements for options that fence_forewarn refuses or reads differently.
    var adjustments: [String: String] {
        guard case .convert(let device) = self else { return [:] }
        var options: [String: String] = device.type == "fence_redfish" ? ["transport": "redfish"] : [:]
        if device.text("method")?.lowercased() == "cycle" { options["method"] = "onoff" }
        if !PacemakerBoolean.holds(device.text("lanplus") ?? "1") { options["lanplus"] = "1" }
        return options
    }
}
