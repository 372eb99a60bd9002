internal import HealthModel

struct Taint: Equatable, Sendable {
    /// On a failing node that cannot be drained, so that evicted pods prefer the healthy ones.
    static let failing: Taint = Taint(["key": "forewarn/failing", "effect": "PreferNoSchedule"])

    /// As the API has it, because a patch replaces the whole list.
    let json: JSONValue

    init(_ json: JSONValue) { self.json = json }

    var key: String { json["key"]?.string ?? "" }
    var forbidsScheduling: Bool { json["effect"] != "PreferNoSchedule" }

    func isTolerated(by tolerations: [JSONValue]) -> Bool {
        tolerations.contains { toleration in
            func agrees(_ member: String) -> Bool { (toleration[member]?.string ?? "") == (json[member]?.string ?? "") }
            return (toleration["effect"] == nil || agrees("effect")) && (toleration["key"] == nil || agrees("key"))
                && (toleration["operator"] == "Exists" || agrees("value"))
        }
    }
}
