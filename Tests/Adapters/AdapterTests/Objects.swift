import HealthModel

@testable import KubernetesAdapter

let now: Int64 = 1_800_000_000

/// JSON with single quotation marks.
func json(_ text: String) -> JSONValue {
    (try? JSONValue(text.utf8.map { $0 == UInt8(ascii: "'") ? UInt8(ascii: "\"") : $0 })) ?? "not JSON"
}

extension JSONValue {
    /// RFC 7386, as the API server applies it.
    func merged(_ patch: JSONValue) -> JSONValue {
        guard case .object(let changes) = patch else { return patch }
        var members: [String: JSONValue] = if case .object(let own) = self { own } else { [:] }
        for (key, value) in changes { members[key] = value == .null ? nil : (members[key] ?? .null).merged(value) }
        return .object(members)
    }
}

func verdict(_ state: NodeVerdict.State, blockedBy: NodeVerdict.Block? = nil, failedAt: Int64 = 1) -> NodeVerdict {
    var verdict = NodeVerdict(state, expiresAt: now + 45)
    (verdict.causes, verdict.blockedBy) = ([NodeVerdict.Cause(part: "CPU Temp", rule: "hot")], blockedBy)
    verdict.failedAt = [.evacuate, .recovering].contains(state) ? failedAt : nil
    return verdict
}

func status(_ verdict: NodeVerdict, age: Int64 = 0) -> JSONValue {
    var condition = HardwareCondition(HardwareCondition.failing, verdict, message: "", at: now - age)
    condition.changedAt = ConditionPlan.step(verdict, trouble: nil, published: [], at: now)?.last?.changedAt ?? 0
    return ["status": ["conditions": [["type": "Ready", "status": "True"], condition.json]]]
}

func nodeObject(_ name: String, _ state: NodeVerdict.State = .healthy, _ more: String = "{}") -> JSONValue {
    json(
        """
        {'metadata': {'name': '\(name)', 'labels': {'host': '\(name)'}},
         'status': {'allocatable': {'cpu': '4', 'memory': '8Gi', 'pods': '110'}}}
        """
    ).merged(status(verdict(state))).merged(json(more))
}

/// Its owner and its label `app` are the name's first letter.
func pod(_ name: String, on node: String?, spec: String = "", _ more: String = "{}") -> KubePod {
    KubePod(
        json(
            """
            {'metadata': {'namespace': 'n', 'name': '\(name)', 'uid': '\(name)', 'labels': {'app': '\(name.prefix(1))'},
              'ownerReferences': [{'controller': true, 'kind': 'ReplicaSet', 'uid': '\(name.prefix(1))'}]},
             'spec': {\(spec)}, 'status': {'conditions': [{'type': 'Ready', 'status': '\(node == nil ? "False" : "True")'}]}}
            """
        ).merged(["spec": ["nodeName": node.map(JSONValue.string) ?? .null]]).merged(json(more)))
}
