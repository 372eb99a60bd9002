internal import Cluster
internal import HealthModel

/// What the cluster's configuration says about who survives a split, and about ways to fence beside a BMC.
struct PairPlan {
    /// Cluster members, without remote nodes.
    let nodes: [String]
    let options: [String: String]
    /// What runs on one node at a time and is no fence device.
    let services: [Service]
    let levels: [Level]
    let defaultPriority: Int

    struct Service {
        let id: String
        /// The highest of the resource and its members; nil if `rsc_defaults` decide.
        let priority: Int?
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

    init(_ document: [UInt8]) throws {
        self.init(try CIBReading(XMLTree(parsing: document)))
    }

    init(_ cib: CIBReading) {
        nodes = cib.section("nodes").filter { $0["type"] != "remote" }.compactMap { $0["uname"] ?? $0["id"] }
        options = cib.options
        defaultPriority = HealthOptions.score(cib.resourceDefault("priority") ?? "0")
        services = cib.section("resources").compactMap { resource in
            guard Self.kinds.contains(resource.name), resource["class"] != "stonith", let id = resource["id"],
                resource.name != "clone" || PacemakerBoolean.holds(CIBReading.meta("promotable", of: resource))
            else { return nil }
            let members = [resource] + Self.kinds.flatMap(resource.descendants)
            let priorities = members.compactMap { CIBReading.meta("priority", of: $0) }
            return Service(id: id, priority: priorities.map(HealthOptions.score).max())
        }
        levels = cib.section("fencing-topology").map { level in
            Level(
                target: level["target"], pattern: level["target-pattern"], index: Int(level["index"] ?? "") ?? 1,
                devices: (level["devices"] ?? "").split { $0 == "," || $0 == " " }.map(String.init))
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

    /// Rounded up to whole seconds.
    static func text(_ duration: Duration) -> String { "\((duration.wholeMilliseconds + 999) / 1000)s" }

    /// nil for what is no time, or below zero.
    static func duration(_ text: String) -> Duration? {
        let digits = text.prefix { $0.isASCII && $0.isNumber }
        let unit = text.dropFirst(digits.count).filter { $0 != " " }.lowercased()
        guard let count = Int32(digits), let length = units[unit] else { return nil }
        return length * Int(count)
    }
}
