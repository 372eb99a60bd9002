internal import HealthModel

/// The ages of the API's documents, which are in milliseconds.
enum AgeText {
    static func words(_ milliseconds: Int64) -> String { DurationText.words(.milliseconds(milliseconds)) }

    static func ago(_ milliseconds: Int64?) -> String {
        milliseconds.map { ", \(words($0)) ago" } ?? ""
    }
}
