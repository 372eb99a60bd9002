internal import HealthModel

/// Matches the cluster's service addresses and its guests' networks to network links.
enum ServiceLinks {
    /// With the cluster's addresses on the links that carry them, and without links of which only networks are known.
    static func adding(_ paths: WorkloadPaths?, to uses: [ComponentKey: DeviceUse]) -> [ComponentKey: DeviceUse] {
        let networks = uses.values.flatMap { $0.networks ?? [] }
        var result = uses
        for link in paths?.links ?? [] {
            for key in uplinks(of: link, in: uses) {
                result[key]?.carries.append(Carried(kind: .service, name: "the guests on \(link)"))
            }
        }
        for service in paths?.addresses ?? [] {
            guard let link = Self.link(of: service, among: networks) else { continue }
            for (key, use) in uses where use.networks?.contains(where: { $0.link == link }) == true {
                result[key]?.carries.append(Carried(kind: .service, name: service.name))
            }
        }
        return result.filter { $0.value.networks == nil || !$0.value.carries.isEmpty }
    }

    /// Whether every service has a working link; nil if no link is known to carry one, or one was set down on purpose.
    static func work(
        _ measurements: MeasurementTracker, _ paths: WorkloadPaths?, _ findings: [Finding], _ freshness: ProbeFreshness
    ) -> Bool? {
        guard freshness.isFresh("nic") else { return nil }
        if findings.contains(where: { $0.cutsService == true && $0.severity >= .failing }) { return false }
        let links: MeasuredSense = measurements["nic"]
        var isServed: [String: Bool] = [:]
        for (key, use) in adding(paths, to: links.uses.mapValues(\.use)) {
            for carried in use.carries where carried.kind == .service && isServed[carried.name] != true {
                isServed[carried.name] = links.record(of: key)?.isWorking == true
            }
        }
        return isServed.isEmpty || isServed.values.contains(false) ? nil : true
    }

    /// Those that `link` lies on, and itself unless it is a bridge, which has a carrier as long as a guest is attached.
    private static func uplinks(of link: String, in uses: [ComponentKey: DeviceUse]) -> [ComponentKey] {
        let isBridge: Bool = uses.values.contains { $0.carries.contains { $0.kind == .bridge && $0.name == link } }
        return uses.filter { key, use in
            key.id == link
                ? !isBridge && use.component.kind == .nic
                : use.carries.contains { [.bridge, .bond, .vlan].contains($0.kind) && $0.name == link }
        }.map(\.key)
    }

    /// The one that the resource names, or that has the narrowest network around the address. Of two that are as good neither,
    /// also where one holds it: the standby could not tell, and would look better for the same dead switch.
    private static func link(of service: ServiceAddress, among networks: [LinkNetwork]) -> String? {
        if let link = service.link { return link }
        let holding = networks.filter { $0.address == service.address }
        let around = networks.filter { $0.address != service.address && $0.contains(service.address) }
        let bits = around.map(\.bits).max()
        let best = holding + around.filter { $0.bits == bits }
        return Set(best.map(\.link)).count == 1 ? best.first?.link : nil
    }
}
