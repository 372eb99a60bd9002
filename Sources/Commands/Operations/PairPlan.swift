internal import HealthModel

/// What the cluster's configuration says about who survives a split, and about ways to fence beside a BMC.
struct PairPlan {
    private(set) var nodes: [String] = []
    /// `crm_config`, by name; the first set that has a name counts.
    private(set) var options: [String: String] = [:]
    /// What runs on one node at a time and is no fence device.
    var services: [Service] { top.filter(\.isOnOneNode) }
    private(set) var levels: [Level] = []
    private var top: [Service] = []
    private var defaultPriority = 0

    struct Service {
        let id: String
        /// nil: `rsc_defaults` say it.
        var priority: Int?
        /// False for a clone of which every instance does the same.
        var isOnOneNode: Bool
    }

    /// Of the fencing topology.
    struct Level {
        var target: String?
        var pattern: String?
        var index: Int
        var devices: [String]

        /// By an attribute of the node: not known here, and then it does not count.
        func isMeant(for node: String) -> Bool {
            if let target { return target == node }
            guard let pattern, let expression = try? Regex(pattern) else { return false }
            return node.firstMatch(of: expression) != nil
        }
    }

    func priority(of service: Service) -> Int { service.priority ?? defaultPriority }

    private static let kinds: Set<String> = ["primitive", "group", "clone", "master", "bundle"]

    init(_ document: [UInt8]) throws(XMLTags.Malformed) {
        var path: [String] = []
        for tag in try ResolvedCIB.tags(of: document) {
            if tag.opens {
                path.append(tag.name)
                take(tag, at: path)
            }
            if tag.closes { path.removeLast() }
        }
    }

    private mutating func take(_ tag: XMLTags.Tag, at path: [String]) {
        if path.suffix(2).first == "resources", Self.kinds.contains(tag.name) {
            let isService = tag.text("class") != "stonith"
            top.append(Service(id: tag.text("id") ?? "?", isOnOneNode: isService && tag.name != "clone"))
            return
        }
        switch path.suffix(2) {
        case ["nodes", "node"]: nodes.append(tag.text("uname") ?? tag.text("id") ?? "?")
        case ["cluster_property_set", "nvpair"]:
            if let name = tag.text("name"), options[name] == nil { options[name] = tag.text("value") }
        case ["fencing-topology", "fencing-level"]:
            let devices = (tag.text("devices") ?? "").split { $0 == "," || $0 == " " }.map(String.init)
            levels.append(
                Level(
                    target: tag.text("target"), pattern: tag.text("target-pattern"),
                    index: tag.text("index").flatMap { Int($0) } ?? 1, devices: devices))
        case ["meta_attributes", "nvpair"]:
            // Of a group the priority of the group or of any member: a node's is the sum of all that run on it.
            let name = tag.text("name")
            if path.contains("rsc_defaults") {
                if name == "priority" { defaultPriority = tag.text("value").flatMap { Int($0) } ?? 0 }
                return
            }
            guard path.contains("resources"), let last = top.indices.last else { return }
            if name == "promotable", tag.text("value")?.lowercased() == "true" { top[last].isOnOneNode = true }
            guard name == "priority", let priority = tag.text("value").flatMap({ Int($0) }) else { return }
            top[last].priority = max(top[last].priority ?? priority, priority)
        default: break
        }
    }

    func duration(_ option: String) -> Duration? { options[option].flatMap { ClusterTime.duration($0) } }

    /// sbd runs and Pacemaker counts on it to end a node that cannot be reached.
    var countsOnWatchdog: Bool {
        guard options["have-watchdog"] == "true", let text = FencingOption.watchdogTimeout.value(in: options) else {
            return false
        }
        return text.hasPrefix("-") || ClusterTime.duration(text) ?? .zero > .zero
    }
}

/// Times as Pacemaker writes them (Pacemaker Explained, "Time Intervals"): a number, and a unit that is seconds unless said.
enum ClusterTime {
    private static let units: [String: Duration] = [
        "": .seconds(1), "s": .seconds(1), "sec": .seconds(1), "ms": .milliseconds(1), "msec": .milliseconds(1),
        "us": .microseconds(1), "usec": .microseconds(1), "m": .seconds(60), "min": .seconds(60), "h": .seconds(3600),
        "hr": .seconds(3600),
    ]

    /// nil for what is no time, or below zero.
    static func duration(_ text: String) -> Duration? {
        let digits = text.prefix { $0.isASCII && $0.isNumber }
        let unit = text.dropFirst(digits.count).filter { $0 != " " }.lowercased()
        guard let count = Int32(digits), let length = units[unit] else { return nil }
        return length * Int(count)
    }
}
