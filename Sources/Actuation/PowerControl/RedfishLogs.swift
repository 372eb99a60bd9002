package import HealthModel

/// The hardware event logs of one ComputerSystem and of its BMC (DMTF DSP0268, LogService).
package enum RedfishLogs {
    package typealias Log = (service: JSONValue, entries: [JSONValue])

    package struct Incomplete: Error, CustomStringConvertible {
        package let description: String = "The log has too many entries to be read."
    }

    /// The IPMI SEL, HPE's IML, and the event logs of OpenBMC, Lenovo and Supermicro. Others hold logins, jobs and POST codes.
    private static let names: Set<String> = ["sel", "iml", "eventlog", "platformlog", "log1", "healthlog"]
    private static let requestLimit: Int = 400

    package static func read(system: JSONValue, get: (String) throws -> JSONValue) throws -> [Log] {
        var requests: Int = 0
        func fetch(_ link: String) throws -> JSONValue {
            requests += 1
            guard requests <= requestLimit else { throw Incomplete() }
            return try get(link)
        }
        func members(of collection: JSONValue?) throws -> [JSONValue] {
            var (found, next): ([JSONValue], String?) = ([], collection?["@odata.id"]?.string)
            while let link: String = next {
                let page: JSONValue = try fetch(link)
                found += page["Members"]?.array ?? []
                next = (page["Members@odata.nextLink"] ?? page["@odata.nextLink"])?.string
            }
            return found
        }
        /// A member may be only a link.
        func whole(_ member: JSONValue) throws -> JSONValue {
            try member["Id"] == nil ? member["@odata.id"]?.string.map(fetch) ?? member : member
        }
        var logs: [Log] = []
        for owner in [system] + (try (system["Links", "ManagedBy"]?.array ?? []).map(whole)) {
            for service in try members(of: owner["LogServices"]).map(whole)
            where service["LogEntryType"]?.string == "SEL" || names.contains(service["Id"]?.string?.lowercased() ?? "")
            {
                logs.append((service, try members(of: service["Entries"]).map(whole)))
            }
        }
        return logs
    }
}

extension FenceDevice {
    /// If a BMC is enrolled, any other is refused.
    package func readRedfishLogs() throws -> [RedfishLogs.Log] {
        let session: any PowerSession = try open()
        defer { session.close() }
        if let pin { try IdentityLock.prove(session.readIdentity(), is: pin, device: target.address) }
        return try (session as? RedfishPowerSession)?.readLogs() ?? []
    }
}
