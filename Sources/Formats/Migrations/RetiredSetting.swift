/// A key of `forewarn.toml`, or one of its values, that an earlier release accepted. The file still loads, with a warning.
package struct RetiredSetting: Sendable {
    package static let all: [RetiredSetting] = Release.all.flatMap(\.settings)

    package let section: String
    package let key: String
    /// nil for any value.
    package let value: String?
    /// nil if the key is ignored.
    package let replacement: String?
    private let remedy: String

    /// - Parameter remedy: what happens instead and what to do, without a full stop.
    package init(
        _ section: String, _ key: String, value: String? = nil, becomes replacement: String? = nil, _ remedy: String
    ) {
        (self.section, self.key, self.value, self.replacement, self.remedy) = (section, key, value, replacement, remedy)
    }

    package var warning: String {
        "`\(key)\(value.map { " = \"\($0)\"" } ?? "")` in [\(section)] is retired: \(remedy)"
    }
}
