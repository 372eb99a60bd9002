internal import HealthModel
internal import LinuxAccess

/// The stock SNMP agents give their secrets to Net-SNMP's tools as arguments, where every user can read them (I8). So the agent
/// gets none, and calls those tools through a script that reads the secrets itself.
enum SNMPSecrets {
    private static let wrapper: String = "/usr/lib/forewarn/snmp"
    private static let sources: [String] = ["community_file", "password_script", "snmp_priv_passwd_script"]

    static func areUsed(by agent: String) -> Bool {
        agent.hasSuffix("_snmp") || ["fence_emerson", "fence_ipdu", "fence_lindypdu"].contains(agent)
    }

    /// The factory's communities are no secrets.
    static func areExposed(by outlet: Outlet) -> Bool {
        areUsed(by: outlet.agent)
            && outlet.options.contains { name, value in
                name == "community"
                    ? !["private", "public"].contains(value) : (sources + OutletRequest.secretOptions).contains(name)
            }
    }

    static func hidden(in given: [String: String]) throws -> [String: String] {
        var options: [String: String] = given
        let words: [String] = sources.compactMap { name in
            options.removeValue(forKey: name).map { "\(name)=\($0)".shellWord }
        }
        guard !words.isEmpty else { return given }
        if let file: String = given["community_file"] {
            _ = try SecretFile.read(file)
            // Some agents infer the protocol's version from having a community. The script replaces this one.
            options["community"] = "private"
        }
        // As the agent would conclude from the two passwords.
        if given["password_script"] != nil, given["snmp_priv_passwd_script"] != nil {
            options["snmp_sec_level"] = given["snmp_sec_level"] ?? "authPriv"
        }
        for tool in ["snmpget", "snmpset", "snmpwalk"] {
            options["\(tool)_path"] = ([wrapper, (given["\(tool)_path"] ?? tool).shellWord] + words).joined(
                separator: " ")
        }
        return options
    }
}
