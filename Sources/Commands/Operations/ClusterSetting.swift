/// One value in the cluster's configuration. Doctor prints its command; setup applies it.
struct ClusterSetting: Equatable {
    enum Place: Equatable {
        case option
        case resourceDefault
        case parameter(of: String)
        case meta(of: String)
    }

    let place: Place
    let name: String
    let value: String

    init(_ place: Place, _ name: String, _ value: String) {
        self.place = place
        self.name = name
        self.value = value
    }

    var command: String {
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

extension String {
    /// Quoted where a shell would interpret it.
    var shellWord: String {
        let isPlain = !isEmpty && allSatisfy { $0.isLetter || $0.isNumber || "-_./:=,".contains($0) }
        return isPlain ? self : "'\(replacing("'", with: #"'\''"#))'"
    }
}
