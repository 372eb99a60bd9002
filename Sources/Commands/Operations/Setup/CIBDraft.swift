internal import Cluster
internal import HealthModel

/// A CIB that is being edited in memory, with a description and an undo record of each change.
///
/// The records are stored in the CIB by the same patch as the changes. So an interruption cannot separate the two, and
/// any node can undo.
struct CIBDraft {
    private typealias Path = WritableKeyPath<XMLTree, XMLTree>

    private static let notesID: String = "forewarn-setup"
    private static let undoNote: String = "forewarn-undo"

    private(set) var tree: XMLTree
    /// For the plan, one line for each change.
    private(set) var steps: [String] = []
    private var records: [UndoRecord]

    init(_ cib: CIBReading) {
        tree = cib.stored
        records = (cib.options[Self.undoNote] ?? "").split(separator: " ").compactMap(UndoRecord.parse)
    }

    func reading() throws -> CIBReading { try CIBReading(tree) }

    mutating func apply(_ setting: ClusterSetting) {
        let (holder, kind, owner, label): (Path?, String, String, String) =
            switch setting.place {
            case .option: (section("crm_config"), "cluster_property_set", "cib-bootstrap-options", "cluster")
            case .resourceDefault: (section("rsc_defaults"), "meta_attributes", "rsc-options", "resource defaults")
            case .parameter(let id): (find(id), "instance_attributes", "\(id)-options", id)
            case .meta(let id): (find(id), "meta_attributes", "\(id)-meta", id)
            }
        guard let holder else { return }
        let sets = tree[keyPath: holder].children(kind)
            .filter { $0.child("rule") == nil && $0["id"] != nil && $0["id"] != Self.notesID }
            .sorted { $0["id"] == "cib-bootstrap-options" && $1["id"] != $0["id"] }
        let step = "\(label): set \(setting.name)=\(setting.value)"
        if let pair = sets.flatMap(\.children).first(where: { $0["name"] == setting.name }), let id = pair["id"] {
            guard pair["value"] != setting.value else { return }
            return change(id, to: setting.value, step: step + " (was \(pair["value"] ?? "empty"))")
        }
        let setID = sets.first?["id"] ?? unusedID(owner)
        if sets.isEmpty { add(XMLTree(kind, ["id": setID]), to: holder, atFront: true) }
        guard let set = find(setID) else { return }
        let id = unusedID("\(owner)-\(setting.name)")
        add(XMLTree("nvpair", ["id": id, "name": setting.name, "value": setting.value]), to: set)
        steps.append(step)
    }

    /// Changes the value of an nvpair or the type of a primitive.
    mutating func change(_ id: String, to value: String, step: String) {
        guard let path = find(id) else { return }
        let old = tree[keyPath: path].setting
        tree[keyPath: path].setting = value
        var record = records.first { $0.id == id && $0.new == old } ?? UndoRecord(id: id, old: old, new: value)
        record.new = value
        remember(record)
        steps.append(step)
    }

    mutating func add(_ element: XMLTree, toSection name: String, step: String) {
        add(element, to: section(name))
        steps.append(step)
    }

    mutating func add(operation: XMLTree, to resource: String, step: String) {
        guard let path = find(resource), tree[keyPath: path].child("operations")?["id-ref"] == nil else { return }
        add(operation, to: child("operations", of: path))
        steps.append(step)
    }

    /// Adds an option to a device that setup has created, without its value in the plan or the records.
    mutating func add(secret name: String, _ value: String, to device: String) {
        guard let path = find(device) else { return }
        let pair: XMLTree = XMLTree(
            "nvpair", ["id": unusedID("\(device)-options-\(name)"), "name": name, "value": value])
        let set: Path = child("instance_attributes", of: path)
        tree[keyPath: set].children.append(pair)
        steps.append("\(device): set \(name), which every reader of the CIB can see")
    }

    /// Shows the changes since the plan had `count` lines as one.
    mutating func summarise(after count: Int, as step: String) { steps = steps.prefix(count) + [step] }

    /// Stores or removes a value in setup's own property set.
    mutating func note(_ name: String, _ value: String?, step: String? = nil) {
        let pair = value.map { XMLTree("nvpair", ["id": name, "name": name, "value": $0]) }
        if find(Self.notesID) == nil, pair != nil {
            let options = section("crm_config")
            tree[keyPath: options].children.append(XMLTree("cluster_property_set", ["id": Self.notesID]))
        }
        guard let set = find(Self.notesID),
            tree[keyPath: set].children.first(where: { $0["name"] == name })?["value"] != value
        else { return }
        tree[keyPath: set].children.removeAll { $0["name"] == name }
        if let pair { tree[keyPath: set].children.append(pair) }
        if let step { steps.append(step) }
    }

    func unusedID(_ wanted: String) -> String {
        var id = wanted
        while find(id) != nil { id += "-2" }
        return id
    }

    /// Whether setup has ever added this cluster option.
    func hasSet(option name: String) -> Bool { records.contains { $0.id.hasPrefix("cib-bootstrap-options-\(name)") } }

    func isRecorded(_ id: String) -> Bool { records.contains { $0.id == id } }

    func hasAdded(_ id: String) -> Bool { records.contains { $0.id == id && $0.old == nil } }

    /// Whether an nvpair still has the value that setup gave it.
    func hasWritten(_ pair: XMLTree) -> Bool { records.contains { $0.id == pair["id"] && $0.new == pair.setting } }

    /// Removes an element for good, with the records of everything in it.
    mutating func discard(_ id: String, step: String? = nil) {
        guard let path = find(id) else { return }
        let ids: Set<String> = Set(tree[keyPath: path].ids)
        remove(id)
        records.removeAll { ids.contains($0.id) }
        note(Self.undoNote, records.isEmpty ? nil : records.map(\.text).joined(separator: " "))
        if let step { steps.append(step) }
    }

    /// Restores the value that an element had before setup, or removes it, and drops its record.
    mutating func withdraw(_ id: String, label: String) {
        guard let path = find(id) else { return }
        if let old = records.first(where: { $0.id == id })?.old {
            tree[keyPath: path].setting = old
            steps.append("\(label): restore \(old)")
        } else {
            remove(id)
            steps.append("\(label): remove")
        }
        guard isRecorded(id) else { return }
        records.removeAll { $0.id == id }
        note(Self.undoNote, records.isEmpty ? nil : records.map(\.text).joined(separator: " "))
    }

    /// Reverts every recorded change.
    /// - Returns: the ids of elements that stay because the operator has changed them since.
    mutating func undo() throws(OperationsError) -> [String] {
        let devices: [XMLTree] = editedDevices
        var kept: [String] = devices.compactMap { $0["id"] }
        try FencingLevels.requireUndoable(self, kept: devices)
        for id in kept { FencingLevels.withdrawHandover(of: id, in: &self) }
        let spared: Set<String> = Set(devices.flatMap(\.ids))
        for record in records.reversed() where !spared.contains(record.id) {
            guard let path = find(record.id) else { continue }
            let element = tree[keyPath: path]
            if element.name == "rsc_location", spared.contains(element["rsc"] ?? "") { continue }
            let isSet = element.name.hasSuffix("_attributes") || element.name == "cluster_property_set"
            if element.setting != record.new || record.old == nil && SetupElements.isEdited(element) {
                kept.append(record.id)
            } else if let old = record.old {
                guard !element.descendants("nvpair").contains(where: { $0["name"] == "password_file" }) else {
                    throw OperationsError(
                        "\(record.id) now uses password_file, which \(old) does not support. Give it password or "
                            + "password_script again, then repeat the undo.")
                }
                tree[keyPath: path].setting = old
                steps.append("\(record.id): restore \(old) (is \(record.new))")
            } else if !isSet || element.children.isEmpty {
                if element.name == "primitive" { try requireUnused(record.id) }
                remove(record.id)
                if !isSet { steps.append("\(record.id): remove") }
            }
        }
        if find(Self.notesID) != nil { steps.append("cluster: remove setup's records") }
        remove(Self.notesID)
        return kept.filter { find($0) != nil }
    }

    /// The devices that setup created and the operator has changed since. Each stays whole, with its constraints.
    private var editedDevices: [XMLTree] {
        func isEdited(_ element: XMLTree) -> Bool {
            // A measurement is stored in the device, and a secret has no record.
            guard ![PowerOffTime.attributeName, "community"].contains(element["name"]) else { return false }
            if let record = records.first(where: { $0.id == element["id"] }) {
                if record.old != nil || element.setting != record.new || SetupElements.isEdited(element) { return true }
            } else if !element.name.hasSuffix("_attributes"), element.name != "operations" {
                return true
            }
            return element.children.contains(where: isEdited)
        }
        return records.filter { $0.old == nil }.compactMap { find($0.id).map { tree[keyPath: $0] } }
            .filter { $0.name == "primitive" && isEdited($0) }
    }

    private func requireUnused(_ device: String) throws(OperationsError) {
        let user = (tree.descendants("fencing-level") + tree.descendants("rsc_location")).first {
            ($0["devices"] ?? $0["rsc"] ?? "").split(separator: ",").contains(device[...])
        }
        guard let id = user?["id"] else { return }
        throw OperationsError("\(device) cannot be removed because \(id) refers to it. Remove that first.")
    }

    private mutating func add(_ element: XMLTree, to parent: Path, atFront: Bool = false) {
        let position = atFront ? 0 : tree[keyPath: parent].children.count
        tree[keyPath: parent].children.insert(element, at: position)
        remember(UndoRecord(id: element["id"] ?? "", old: nil, new: element.setting))
    }

    private mutating func remember(_ record: UndoRecord) {
        records = records.filter { $0.id != record.id } + [record]
        note(Self.undoNote, records.map(\.text).joined(separator: " "))
    }

    private mutating func remove(_ id: String) {
        func pruned(_ element: XMLTree) -> XMLTree? {
            guard element["id"] != id else { return nil }
            var copy = element
            copy.children = element.children.compactMap(pruned)
            let isOptional =
                element.attributes.isEmpty && ["operations", "rsc_defaults", "fencing-topology"].contains(element.name)
            return isOptional && copy.children.isEmpty && !element.children.isEmpty ? nil : copy
        }
        tree = pruned(tree) ?? tree
    }

    private mutating func section(_ name: String) -> Path { child(name, of: child("configuration", of: \.self)) }

    /// Adds the child if it is missing.
    private mutating func child(_ name: String, of parent: Path) -> Path {
        let children = tree[keyPath: parent].children
        let index = children.firstIndex { $0.name == name } ?? children.count
        if index == children.count { tree[keyPath: parent].children.append(XMLTree(name: name)) }
        return parent.appending(path: \.children[index])
    }

    private func find(_ id: String) -> Path? {
        func search(_ element: XMLTree) -> Path? {
            // The status section and references repeat the ids of resources.
            guard element.name != "status", !element.name.hasSuffix("_ref") else { return nil }
            guard element["id"] != id else { return \.self }
            for (index, child) in element.children.enumerated() {
                guard let rest = search(child) else { continue }
                let step: Path = \.children[index]
                return step.appending(path: rest)
            }
            return nil
        }
        return search(tree)
    }
}

extension XMLTree {
    fileprivate var ids: [String] { [self["id"]].compactMap { $0 } + children.flatMap(\.ids) }

    /// The one attribute of an element that setup may change.
    fileprivate var setting: String {
        get { self[settingName] ?? "" }
        set { self[settingName] = newValue }
    }

    private var settingName: String { name == "primitive" ? "type" : name == "fencing-level" ? "devices" : "value" }
}
