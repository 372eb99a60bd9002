internal import HealthModel

/// The API's timestamps, as seconds since 1970.
enum KubeTime {
    static func text(_ time: Int64) -> String { String(CivilDate.text(time).map { $0 == " " ? "T" : $0 }) + "Z" }

    /// The API server writes every time in UTC.
    static func seconds(_ value: JSONValue?) -> Int64? {
        let fields: [Int] = (value?.string ?? "").prefix(19).split { !$0.isNumber }.compactMap { Int($0) }
        guard fields.count == 6, fields[3...].allSatisfy({ $0 <= 60 }),
            let days: Int = CivilDate.days(year: fields[0], month: fields[1], day: fields[2])
        else { return nil }
        return Int64(days * 86_400 + fields[3] * 3600 + fields[4] * 60 + fields[5])
    }
}

extension JSONValue {
    /// An object of strings, such as labels.
    var stringMembers: [String: String] {
        guard case .object(let members) = self else { return [:] }
        return members.compactMapValues(\.string)
    }
}
