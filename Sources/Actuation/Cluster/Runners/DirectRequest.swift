/// A command of the idle heartbeat, as the message that it sends to a Pacemaker daemon.
enum DirectRequest: Equatable, Sendable {
    case revision
    case query(attribute: String)
    case setPrivate(attribute: String, value: String)

    /// cib_sync_call, cib_scope_local and cib_no_children of crm/cib/cib_types.h.
    private static let revisionOptions: Int = 0x1000 | 0x100 | 0x20

    /// nil for every other command.
    init?(_ command: PacemakerCommand) {
        let words: [String] = command.arguments
        if command == CIBReading.headCommand {
            self = .revision
        } else if command.tool != .attrdUpdater || words.count != 5 {
            return nil
        } else if words == ["-Q", "-A", "-n", words[3], "--output-as=xml"] {
            self = .query(attribute: words[3])
        } else if words == ["-n", words[1], "-U", words[3], "-p"] {
            self = .setPrivate(attribute: words[1], value: words[3])
        } else {
            return nil
        }
    }

    var daemon: String { self == .revision ? "cib_ro" : "attrd" }

    var message: XMLTree {
        switch self {
        case .revision:
            XMLTree(
                "cib_command",
                [
                    "t": "cib", "cib_op": "cib_query", "cib_callid": "1", "cib_clientname": "forewarn-actuator",
                    "cib_callopt": "\(Self.revisionOptions)",
                ])
        case .query(let name):
            XMLTree("request", ["t": "attrd", "src": "forewarn-actuator", "task": "query", "attr_name": name])
        case .setPrivate(let name, let value):
            XMLTree(
                "request",
                [
                    "t": "attrd", "src": "forewarn-actuator", "task": "update", "attr_name": name, "attr_value": value,
                    "attr_is_remote": "0", "attr_is_private": "1",
                ])
        }
    }

    /// What the command would have printed; nil unless the reply reports success in a known form.
    func result(of reply: XMLTree) -> CommandResult? {
        switch self {
        case .revision:
            guard reply["cib_rc"] == "0", let head: XMLTree = reply.element(at: ["cib_calldata", "cib"]) else {
                return nil
            }
            return CommandResult(.exited(code: 0), output: head.document)
        case .query(let name):
            guard reply["t"] == "attrd", reply["subt"] == "query" else { return nil }
            guard reply["attr_name"] == name else { return CommandResult(.exited(code: StatementReading.doesNotExist)) }
            var values: [XMLTree] = []
            for node in reply.children {
                guard let host: String = node["attr_host"] else { return nil }
                values.append(XMLTree("attribute", ["name": name, "host": host, "value": node["attr_value"] ?? ""]))
            }
            values.append(XMLTree("status", ["code": "0"]))
            return CommandResult(.exited(code: 0), output: XMLTree("pacemaker-result", [:], values).document)
        case .setPrivate:
            // CRM_EX_INDETERMINATE: attrd acknowledges an update before it applies it.
            return reply.name == "ack" && ["0", "112"].contains(reply["status"]) ? CommandResult(.exited(code: 0)) : nil
        }
    }
}
