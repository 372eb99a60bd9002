internal import HealthModel

/// The components that a `forewarn clear` is about.
struct ClearScope {
    /// nil for all.
    private let keys: Set<ComponentKey>?

    init(_ parts: [Component]?) { keys = parts.map { Set($0.map(ComponentKey.init)) } }

    var isWholeNode: Bool { keys == nil }

    func covers(_ component: Component) -> Bool { keys?.contains(ComponentKey(component)) ?? true }
}
