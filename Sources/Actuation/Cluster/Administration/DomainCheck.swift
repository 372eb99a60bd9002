/// The actuator's checks of a domain against this host, for a guest that is not in the cluster yet.
package struct DomainCheck {
    private let domain: DomainDefinition
    private let libvirt: Libvirt
    private let files: HostFiles

    package init(_ xml: XMLTree) {
        let tools: SubprocessRunner = SubprocessRunner(directory: "/usr/bin", home: "/")
        (domain, libvirt, files) = (
            DomainDefinition(xml: xml), Libvirt(runner: tools, deadline: .seconds(120)),
            HostFiles(runner: tools, deadline: .seconds(30))
        )
    }

    /// Completes "it has …".
    package func obstacle() async -> String? {
        let summary: GuestInventory.Domain = await MigrationObstacles(of: [domain], libvirt: libvirt, files: files)
            .summary(of: domain)
        return summary.obstacle ?? summary.storageObstacle
    }

    /// Sentences about this host without their subject. Block devices are not checked.
    package func lacks(includingStorage: Bool) async -> [String] {
        var survey: HostSurvey = HostSurvey(libvirt: libvirt, files: files)
        await survey.readCapabilities()
        let skipped: [GuestNeed.Kind] = includingStorage ? [.device] : [.device, .file, .pool]
        return await survey.missing(of: Set(domain.needs.filter { !skipped.contains($0.kind) }))
            .filter { !$0.value.isEmpty }.map { TargetCheck.lack(of: $0.key.kind, $0.value) }.sorted()
    }
}
