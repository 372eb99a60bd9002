internal import HealthModel
internal import LinuxAccess
internal import Synchronization

protocol KubeObject: Sendable {
    var uid: String { get }
    var version: Int { get }

    init(_ json: JSONValue)

    /// Whether the change can matter to a decision.
    func differs(from earlier: Self) -> Bool
}

/// A copy of a collection, which a watch keeps current.
final class Mirror<Item: KubeObject> {
    private final class Store: Sendable {
        /// By UID; nil until they are listed.
        let items: Mutex<[String: Item]?> = Mutex(nil)

        /// - Returns: whether something has changed that matters.
        func apply(_ update: Watcher<Item>.Update) -> Bool {
            items.withLock { items in
                func newer(_ item: Item) -> Item {
                    items?[item.uid].flatMap { $0.version > item.version ? $0 : nil } ?? item
                }
                switch update {
                case .listed(let all): items = Dictionary(all.map { ($0.uid, newer($0)) }) { $1 }
                case .changed(let item):
                    let next: Item = newer(item)
                    return items?.updateValue(next, forKey: item.uid).map(next.differs) != false
                case .deleted(let item): items?[item.uid] = nil
                case .interrupted: return false
                }
                return true
            }
        }
    }

    private let store: Store = Store()
    private let watcher: Watcher<Item>

    init(_ api: KubeAPI, _ path: String, query: String = "", wakeup: Wakeup? = nil) {
        watcher = Watcher(api, path, query: query, convert: { Item($0) }) { [store] in
            if store.apply($0) { wakeup?.signal() }
        }
    }

    /// nil until they are listed.
    var items: [Item]? { store.items.withLock { $0.map { Array($0.values) } } }

    /// Takes the answer to a write, so that the next decision need not wait for the watch.
    func adopt(_ item: Item) {
        if store.items.withLock({ $0?[item.uid] != nil }) { _ = store.apply(.changed(item)) }
    }
}
