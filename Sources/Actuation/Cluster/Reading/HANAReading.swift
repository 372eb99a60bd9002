/// The state of SAP HANA's system replication, as its resource agents record it.
enum HANAReading {
    /// The hook writes a cluster property for each site at once. The agent polls into a node attribute, and goes by that
    /// only while the hook has no answer (SAPHanaSR(7)).
    ///
    /// - Parameter attributes: of one node.
    /// - Returns: `PRIMITIVE-sync-status` for each database.
    static func syncStatus(of attributes: [String: String], in cib: CIBReading) -> [String: String] {
        guard attributes.keys.contains(where: { $0.hasPrefix("hana_") }) else { return [:] }
        var found: [String: String] = [:]
        for primitive in cib.primitives where primitive.agent.isHANA {
            guard let system = primitive.parameters["SID"] else { continue }
            let prefix: String = "hana_\(system.lowercased())_"
            let hook: String? =
                attributes[prefix + "site"].flatMap { cib.options[prefix + "site_srHook_" + $0] }
                ?? cib.options[prefix + "glob_srHook"]
            let polled: String? = attributes[prefix + "sync_state"]
            found["\(primitive.id)-sync-status"] = hook == "SWAIT" || hook == "" ? polled : hook ?? polled
        }
        return found
    }
}
