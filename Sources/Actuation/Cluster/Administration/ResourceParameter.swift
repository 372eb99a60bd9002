/// An instance or meta attribute of a resource.
package struct ResourceParameter: Sendable {
    let name: String
    private let selector: [String]

    package init(_ name: String, of resource: String, isMeta: Bool = false) {
        self.name = name
        selector = ["--resource", resource] + (isMeta ? ["--meta"] : [])
    }

    var query: PacemakerCommand { PacemakerCommand(.crmResource, selector + ["--get-parameter", name]) }
    var deletion: PacemakerCommand { PacemakerCommand(.crmResource, selector + ["--delete-parameter", name]) }

    func update(to value: String) -> PacemakerCommand {
        PacemakerCommand(.crmResource, selector + ["--set-parameter", name, "--parameter-value", value])
    }

    /// The words of the command that an operator would run; nil deletes the attribute.
    package func advice(setting value: String?) -> [String] {
        let command: PacemakerCommand = value.map(update) ?? deletion
        return [command.tool.rawValue] + command.arguments
    }
}
