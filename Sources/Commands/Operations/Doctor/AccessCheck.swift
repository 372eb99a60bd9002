internal import Cluster
internal import HealthModel

/// Pacemaker's ACLs restrict every user but root and hacluster, and so the actuator.
struct AccessCheck {
    private static let user: String = "forewarn-actuator"

    let cib: CIBReading

    func diagnoses() -> [Check] {
        let hasRole: Bool = cib.section("acls").contains {
            [Self.user, "haclient"].contains($0["name"] ?? $0["id"]) && !$0.children("role").isEmpty
        }
        guard PacemakerBoolean.holds(cib.options["enable-acl"]), !hasRole else { return [] }
        let permission: XMLTree = XMLTree("acl_permission", ["id": "forewarn-write", "kind": "write", "xpath": "/cib"])
        let role: XMLTree = XMLTree("acl_role", ["id": "forewarn-role"], [permission])
        let target: XMLTree = XMLTree("acl_target", ["id": Self.user], [XMLTree("role", ["id": "forewarn-role"])])
        let change: XMLTree = XMLTree("configuration", [:], [XMLTree("acls", [:], [role, target])])
        return [
            Check(
                .fail, .acl, "",
                "enable-acl is true and the user \(Self.user) has no role, so Forewarn can neither read nor change the cluster.",
                affects: .evacuation, run: ["cibadmin --modify --xml-text \(change.serialised.shellWord)"])
        ]
    }
}
