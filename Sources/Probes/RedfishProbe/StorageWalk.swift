internal import HealthModel
internal import LinuxAccess
internal import RedfishClient

/// Fetches the storage subsystems of one system. A resource that cannot be read does not stop the others.
struct StorageWalk {
    /// Standard resources come before HPE's own, which may repeat them.
    private(set) var subsystems: [StorageSubsystem] = []
    /// Why resources were not read.
    private(set) var problems: [String] = []
    /// Where the next pass should start, if this one ran out of time.
    private(set) var nextStart: Int = 0
    private let requests: StorageRequests

    /// - Parameter start: the `nextStart` of the previous pass.
    init(system: String, of machine: SystemUUID?, start: Int, requests: StorageRequests) async throws(RedfishError) {
        self.requests = requests
        let root: JSONValue = try await requests.get(system)
        if let machine, let found: SystemUUID = root["UUID"]?.string.flatMap({ SystemUUID($0) }),
            machine.excludes(found.sent(.written))
        {
            throw .invalid(
                "it describes another server, \(found). \(machine.adviceOnAnotherBMC(in: "redfish").dropLast())")
        }
        var links: [String] = await members(of: root["Storage"])
        // Older iLO firmware lists Smart Array controllers only in HPE's own schema. Their battery is in the chassis.
        if let vendor = root["Oem", "Hpe"] ?? root["Oem", "Hp"] {
            let smartStorage: JSONValue? = await fetch(vendor["Links", "SmartStorage"]?.link)
            links += await members(of: smartStorage?["Links", "ArrayControllers"])
            links += Self.links(in: root["Links", "Chassis"]).prefix(1)
        }
        subsystems = links.map { StorageSubsystem(link: $0) }
        for step in links.indices {
            let index: Int = (start + step) % links.count
            let hadTime: Bool = !requests.isExhausted
            subsystems[index] = await read(links[index])
            if hadTime, requests.isExhausted { nextStart = step == 0 ? index + 1 : index }
        }
        // iLO 4 describes the battery in the system itself.
        subsystems.append(
            StorageSubsystem(
                link: system, resources: [system: ["@odata.id": .string(system), "Oem": root["Oem"] ?? .null]]))
    }

    /// Volumes come first: if time runs out, they matter most.
    private mutating func read(_ link: String) async -> StorageSubsystem {
        var subsystem: StorageSubsystem = StorageSubsystem(link: link)
        await add([.array, .storageController, .drive, .battery], links: [link], to: &subsystem)
        guard let top = subsystem.resources[link] else { return subsystem }
        await add([.array], collection: top["Volumes"] ?? top["Links", "LogicalDrives"], to: &subsystem)
        if top["StorageControllers"]?.array.isEmpty ?? true {
            await add([.storageController, .battery], collection: top["Controllers"], to: &subsystem)
        }
        await add(
            [.drive], links: Self.links(in: top["Drives"]), collection: top["Links", "PhysicalDrives"], to: &subsystem)
        let batteries: [String] = subsystem.resources.values.flatMap { Self.links(in: $0["Links", "Batteries"]) }
        await add([.battery], links: batteries, to: &subsystem)
        return subsystem
    }

    private mutating func add(
        _ kinds: Set<ComponentKind>, links: [String] = [], collection: JSONValue? = nil,
        to subsystem: inout StorageSubsystem
    ) async {
        let known: Int = problems.count
        for link in await links + members(of: collection) where subsystem.resources[link] == nil {
            subsystem.resources[link] = await fetch(link)
        }
        if problems.count > known { subsystem.unread.formUnion(kinds) }
    }

    private mutating func members(of collection: JSONValue?) async -> [String] {
        guard let link = collection?.link else { return [] }
        do {
            let (links, isComplete): ([String], Bool) = try await requests.listing(of: link)
            if !isComplete { problems.append("\(link) lists only some of its members") }
            return links
        } catch {
            note(error, at: link)
            return []
        }
    }

    private mutating func fetch(_ link: String?) async -> JSONValue? {
        guard let link else { return nil }
        do {
            return try await requests.get(link)
        } catch {
            note(error, at: link)
            return nil
        }
    }

    /// A dead link is no problem: the daemon notices if a part that it knew is no longer reported.
    private mutating func note(_ error: RedfishError, at link: String) {
        if error.status != 404 { problems.append(error.status == nil ? "\(link): \(error)" : error.description) }
    }

    private static func links(in list: JSONValue?) -> [String] { list?.array.compactMap(\.link) ?? [] }
}
