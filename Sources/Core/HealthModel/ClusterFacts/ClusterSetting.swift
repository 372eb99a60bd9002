/// One value in the cluster's configuration. Doctor prints its command; setup applies it.
package struct ClusterSetting: Codable, Equatable, Sendable {
    package enum Place: Codable, Equatable, Sendable {
        case option
        case resourceDefault
        case parameter(of: String)
        case meta(of: String)
    }

    package let place: Place
    package let name: String
    package let value: String

    package init(_ place: Place, _ name: String, _ value: String) {
        self.place = place
        self.name = name
        self.value = value
    }

    package var command: ShellCommand {
        let value = value.shellWord
        return switch place {
        case .option: "crm_attribute --name \(name) --update \(value)"
        case .resourceDefault: "crm_attribute --type rsc_defaults --name \(name) --update \(value)"
        case .parameter(let id):
            "crm_resource --resource \(id.shellWord) --set-parameter \(name) --parameter-value \(value)"
        case .meta(let id):
            "crm_resource --resource \(id.shellWord) --meta --set-parameter \(name) --parameter-value \(value)"
        }
    }
}
