internal import FoundationEssentials
internal import HealthModel

/// The API's timestamps, as seconds since 1970.
enum KubeTime {
    static func text(_ time: Int64) -> String { CivilDate.text(time, format: "%FT%TZ") }

    static func seconds(_ value: JSONValue?) -> Int64? {
        (try? Date(value?.string ?? "", strategy: .iso8601)).map { Int64($0.timeIntervalSince1970) }
    }
}

extension JSONValue {
    /// An object of strings, such as labels.
    var stringMembers: [String: String] {
        guard case .object(let members) = self else { return [:] }
        return members.compactMapValues(\.string)
    }
}
