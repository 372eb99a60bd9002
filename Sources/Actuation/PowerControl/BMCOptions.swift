/// The options that say which BMC a fence device asks, and whether that BMC is disproved.
struct BMCOptions {
    static let verdict: String = "disproved"
    /// None of them is a secret.
    static let names: [String] = [
        "ip", "ipaddr", "ipport", "plug", "port", "port_as_ip", "systems_uri", "transport", verdict, "pcmk_host_list",
        "pcmk_host_map",
    ]

    /// By present name. A device has several values if rules choose among them.
    private var values: [String: [String]] = [:]

    init(_ pairs: [(name: String, value: String)]) {
        for (name, value) in pairs where !value.isEmpty {
            values[FenceDevice.present(name), default: []].append(value)
        }
    }

    init(_ input: FenceInput) { self.init(input.values.map { ($0.key, $0.value) }) }

    var plug: String? { values["plug"]?.first }
    /// As it was written.
    var address: String { (plugIsAddress ? plug : nil) ?? values["ip"]?.first ?? "" }

    var isDisproved: Bool { disproves(address) }

    /// With `port_as_ip`, one device has a BMC for each node.
    func disproves(_ address: String) -> Bool { plugIsAddress ? disproved.contains(address) : !disproved.isEmpty }

    /// The new value of the option `verdict`; empty to remove it.
    func verdict(on address: String, isDisproved: Bool) -> String {
        ((plugIsAddress ? disproved.filter { $0 != address } : []) + (isDisproved ? [address] : []))
            .joined(separator: " ")
    }

    /// Whether Pacemaker could have run the agent with `run` for this device.
    func leads(to run: BMCOptions) -> Bool {
        let isSameService: Bool = ["ipport", "systems_uri", "transport"].allSatisfy { name in
            run.values[name]?.first.map { values[name]?.contains($0) == true } ?? (values[name] == nil)
        }
        return isSameService
            && (values["ip"]?.contains(run.address) == true || plugIsAddress && !nodes(behind: run.address).isEmpty)
    }

    /// The nodes that this device fences through that address.
    func nodes(behind address: String) -> [String] {
        let mapped: [(node: String, plug: String)] = words("pcmk_host_map", "; \t\n").compactMap { entry in
            let parts: [String] = entry.split(maxSplits: 1) { $0 == ":" || $0 == "=" }.map(String.init)
            return parts.first.map { ($0, parts.last ?? $0) }
        }
        let named: [(node: String, plug: String)] = mapped + words("pcmk_host_list", ",; \t\n").map { ($0, $0) }
        return named.filter { !plugIsAddress || (plug ?? $0.plug) == address }.map(\.node)
    }

    private var disproved: [String] { words(Self.verdict, " ") }

    private var plugIsAddress: Bool {
        ["1", "yes", "on", "true"].contains(values["port_as_ip"]?.first?.lowercased())
    }

    private func words(_ name: String, _ separators: String) -> [String] {
        (values[name] ?? []).flatMap { $0.split { separators.contains($0) } }.map(String.init)
    }
}
