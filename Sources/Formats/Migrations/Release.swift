/// What a release stored or accepted, and the next one does not. Each has a file in `Releases`.
struct Release: Sendable {
    /// Oldest first.
    static let all: [Release] = [.v010, .v020, .v030, .v040]

    /// The highest format that it wrote. Releases that share a number cannot be told apart, so their steps must leave
    /// each other's files as they are.
    let format: Int
    let steps: [Migration]
    var settings: [RetiredSetting] = []
}
