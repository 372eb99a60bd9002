internal import HealthModel

/// Releases up to 0.4.0 stored what stood in the BMC's event log at their first look, and no mark of how far they had read.
enum FirstLook {
    /// 0.1.0 latched only these. Any other entry that it saw may be of a fault that has been repaired.
    private static let firstRules: JSONValue = [
        "memory.uncorrectable-error", "processor.internal-error", "processor.thermal-trip",
        "critical-interrupt.fatal-nmi", "critical-interrupt.bus-fatal-error",
    ]

    /// Turns the looks of an assessor's memory into `unmarkedHistory`.
    @Sendable static func migrate(_ memory: inout Migration.Members) {
        guard case .object(var position) = memory["acknowledged"] else { return }
        let first: JSONValue? = position.removeValue(forKey: "firstLook")
        let upgrade: JSONValue? = position.removeValue(forKey: "upgradeLook")
        let isBlank: Bool = position == ["recordID": 0, "disbelieved": []] && memory["latches"] == []
        if position["mark"] == nil, first.map({ $0["progress"] == "over" }) ?? !isBlank {
            var history: [JSONValue] = first.map { spans(of: $0, except: []) } ?? []
            if let upgrade, upgrade["progress"] == "over" {
                history += spans(of: upgrade, except: firstRules)
            } else if upgrade != nil || first != nil && first?["ruleSet"] == nil {
                history.append(["exceptRules": firstRules])
            }
            position["unmarkedHistory"] = .array(history)
        }
        memory["acknowledged"] = .object(position)
    }

    private static func spans(of look: JSONValue, except rules: JSONValue) -> [JSONValue] {
        let earliest: JSONValue = .integer(.min)
        func span(_ ids: JSONValue?, _ times: JSONValue?, _ lastErase: JSONValue?) -> JSONValue {
            let members: [String: JSONValue?] = [
                "ids": ids, "times": times, "lastErase": lastErase, "exceptRules": rules,
            ]
            return .object(members.compactMapValues(\.self))
        }
        func stood(_ ids: JSONValue, until member: String) -> JSONValue {
            span(ids, look[member].map { [earliest, $0] }, look["lastErase"])
        }
        // Of what a malfunctioning BMC wrote, dated and undated entries have separate spans.
        let doubts: [JSONValue] = (look["doubts", "spans"]?.array ?? []).map {
            span($0["ids"], $0["times"] ?? [earliest, earliest], $0["times"] == nil ? $0["lastErase"] : nil)
        }
        return [stood([earliest, look["recordID"] ?? 0], until: "timestamp")]
            + (look["unreadable"]?.array ?? []).map { stood([$0, $0], until: "unreadableUntil") } + doubts
    }
}
