internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// What this node has of the cluster's guests. The number of programs that it runs does not grow with their number.
struct GuestFacts {
    struct Guest {
        let member: ClusterGuests.Member
        /// nil for a guest that the operator has configured.
        let record: GuestRecord?
        var definition: DomainText?
        /// Why there is no definition; nil if its storage is on another node.
        var defect: String?
        var syntaxError: String?
        var lacks: [String] = []
        var firmware: [(file: FirmwareFile, digest: String)] = []

        var id: String { member.resource }
        /// libvirt names its files after their domains.
        var name: String {
            definition?.name ?? record?.name
                ?? String(member.definitionFile.split(separator: "/").last?.dropLast(".xml".count) ?? "")
        }
    }

    private(set) var guests: [Guest] = []
    private(set) var libvirtAnswers: Bool = true
    private(set) var running: [String] = []
    private(set) var defined: [String] = []
    private(set) var autostarting: [String] = []
    /// Of the running and the autostarting domains.
    private(set) var hardware: [String: DomainHardware] = [:]

    init(_ cluster: ClusterGuests, in cib: CIBReading, hypervisor: Hypervisor) async {
        let records: [GuestRecord] = GuestRecord.all(in: cib)
        for member in cluster.members {
            var guest: Guest = Guest(member: member, record: records.first { $0.resource == member.resource })
            if let bytes: [UInt8] = try? TextFile.read(member.definitionFile) {
                guest.defect = DefinitionCheck.defect(of: bytes, expecting: guest.record?.name)
                if guest.defect == nil { guest.definition = try? DomainText(String(decoding: bytes, as: UTF8.self)) }
            } else if await !cluster.brings(file: member.definitionFile, for: guest.id) {
                guest.defect = "is missing or unreadable"
            }
            guests.append(guest)
        }
        guard !guests.isEmpty else { return }
        do { try await readDomains(hypervisor) } catch { libvirtAnswers = false }
        let wanted: [String: DomainText] = guests.filter(\.member.mayStartHere).reduce(into: [:]) {
            $0[$1.id] = $1.definition
        }
        let lacks: [String: [String]] =
            libvirtAnswers
            ? await DomainCheck(uri: hypervisor.uri).lacks(of: wanted.mapValues(\.xml), among: cluster) : [:]
        let firmware: [String: [FirmwareFile]] = await FirmwareFile.unshared(of: wanted, in: cib)
        let errors: [String: String] = await Hypervisor.syntaxErrors(
            in: guests.filter { wanted[$0.id] != nil }.map(\.member.definitionFile))
        for (index, guest) in guests.enumerated() {
            guests[index].syntaxError = errors[guest.member.definitionFile]
            guests[index].lacks = lacks[guest.id] ?? []
            guests[index].firmware = firmware[guest.id, default: []].map { ($0, $0.digest) }
        }
    }

    static func autostartLink(of name: String) -> String { "/etc/libvirt/qemu/autostart/\(name).xml" }

    private mutating func readDomains(_ hypervisor: Hypervisor) async throws {
        running = try await hypervisor.names()
        defined = try await hypervisor.names("--all", "--persistent")
        autostarting = defined.isEmpty ? [] : try await hypervisor.names("--all", "--autostart")
        hardware = try await hypervisor.definitions(of: (running + autostarting).removingDuplicates).mapValues(
            DomainHardware.init)
        // libvirt notices a link that was copied or restored only at its next start.
        autostarting += guests.map(\.name).filter { (try? FileFacts.read(Self.autostartLink(of: $0))) != nil }
    }
}
