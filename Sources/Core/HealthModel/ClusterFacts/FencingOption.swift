/// The cluster options that Pacemaker 3.0.2 renamed from `stonith-*` to `fencing-*`.
package enum FencingOption: String, CaseIterable, Sendable {
    case action, enabled, timeout
    case maxAttempts = "max-attempts"
    case watchdogTimeout = "watchdog-timeout"

    private var newName: String { "fencing-\(rawValue)" }

    /// The new names that are set and in effect. An older Pacemaker stores them but ignores them.
    package static func renamed(in options: [String: String]) -> [String] {
        if isPacemaker(before: [3, 0, 2], in: options) == true { return [] }
        return allCases.map(\.newName).filter { options[$0] != nil }
    }

    /// nil if the DC has not recorded its version.
    package static func isPacemaker(before release: [Int], in options: [String: String]) -> Bool? {
        let version: [Int] = (options["dc-version"] ?? "").split { !$0.isNumber }.prefix(3).compactMap { Int($0) }
        return version.count == 3 ? version.lexicographicallyPrecedes(release) : nil
    }

    /// The name in effect, given `ClusterView.renamedFencingOptions`.
    package func name(renamed: [String]?) -> String {
        renamed?.contains(newName) == true ? newName : "stonith-\(rawValue)"
    }

    package func name(in options: [String: String]) -> String { name(renamed: Self.renamed(in: options)) }

    package func value(in options: [String: String]) -> String? { options[name(in: options)] }
}
