internal import Dispatch
internal import HealthModel
internal import LinuxAccess
internal import Synchronization

/// Lists a collection and then follows its changes on a thread of its own, until it is released.
final class Watcher<Item: Sendable> {
    enum Update: Sendable {
        case listed([Item])
        case changed(Item)
        case deleted(Item)
        /// Changes may arrive late now.
        case interrupted
    }

    private final class Flag: Sendable {
        let isSet: Atomic<Bool> = Atomic(false)
    }

    private let stop: Flag = Flag()

    init(
        _ api: KubeAPI, _ path: String, query: String = "", convert: @escaping @Sendable (JSONValue) -> Item,
        receive: @escaping @Sendable (Update) -> Void
    ) {
        DispatchQueue(label: "watch").async { [stop] in
            var (version, log): (String?, AdapterLog) = (nil, AdapterLog())
            while !stop.isSet.load(ordering: .relaxed) {
                do {
                    guard let position: String = version else {
                        let list: (items: [Item], version: String) = try api.list(path, query: query, convert)
                        version = list.version
                        receive(.listed(list.items))
                        continue
                    }
                    try api.watch(path, query: query, after: position, seconds: 30) { event in
                        let object: JSONValue = event["object"] ?? .null
                        // An error has no version. Usually the position is too old to resume from.
                        version = object["metadata", "resourceVersion"]?.string
                        if ["ADDED", "MODIFIED"].contains(event["type"]) { receive(.changed(convert(object))) }
                        if event["type"] == "DELETED" { receive(.deleted(convert(object))) }
                        return version != nil && !stop.isSet.load(ordering: .relaxed)
                    }
                    log.succeeded()
                    if version == nil { Wakeup().wait(.seconds(1)) }
                } catch {
                    log.failed(error)
                    receive(.interrupted)
                    Wakeup().wait(KubeError.pause(after: error))
                }
            }
        }
    }

    deinit { stop.isSet.store(true, ordering: .relaxed) }
}
