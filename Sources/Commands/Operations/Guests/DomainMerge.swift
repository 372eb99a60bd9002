internal import Cluster
internal import HealthModel

/// Carries the changes of a running guest into its definition, and keeps the edits that wait for its next start.
/// A disk that the guest writes to is always kept.
struct DomainMerge {
    /// By part: its digests in the file and in the running guest when they were last merged. Any other value of the
    /// running guest is a change that was made to it since.
    typealias Baseline = [String: [String]]

    private(set) var result: DomainText

    /// - Parameter baseline: nil lets the running guest decide every part.
    init(_ stored: DomainText, live: DomainText, baseline: Baseline?) throws {
        result = stored
        let running: DomainHardware = DomainHardware(live.xml)
        let changes: [DomainHardware.Difference] = DomainHardware(stored.xml).differences(from: running).filter {
            change in
            change.live?.data != nil
                || baseline?[change.key, default: [""]].contains(running.digest(of: change.key)) != true
        }
        try take(changes, from: live)
    }

    /// The file, with the memory and processors that `virsh edit` has changed. Nothing else of libvirt's definition is taken:
    /// it may be an old one that a block job left behind, or have this host's CPU model written out.
    init(edited: DomainText, file: DomainText, offered: Baseline?) throws {
        result = file
        let hardware: DomainHardware = DomainHardware(edited.xml)
        let changes: [DomainHardware.Difference] = DomainHardware(file.xml).differences(from: hardware).filter {
            ["memory", "processors"].contains($0.key) && offered?[$0.key]?.contains(hardware.digest(of: $0.key)) != true
        }
        try take(changes, from: edited)
    }

    /// The file, with some of its disks as `other` has them.
    init(_ file: DomainText, disks keys: Set<String>, of other: DomainText) throws {
        result = file
        let changes: [DomainHardware.Difference] = DomainHardware(file.xml).differences(from: DomainHardware(other.xml))
        try take(changes.filter { keys.contains($0.key) }, from: other)
    }

    private mutating func take(_ changes: [DomainHardware.Difference], from other: DomainText) throws {
        guard !changes.isEmpty else { return }
        let source: DomainLayout = DomainLayout(other)
        for change in changes { try take(from: source) { DomainHardware.key(of: $0) == change.key } }
        // A hot-plugged disk can bring its controller.
        let present: Set<[String?]> = Set(
            result.xml.descendants("controller").map { [$0["type"], $0["index"] ?? "0"] })
        try take(from: source) { $0.name == "controller" && !present.contains([$0["type"], $0["index"] ?? "0"]) }
    }

    /// Whether a disk was removed, or a writable one added or replaced.
    static func changesDisks(_ file: DomainText, since baseline: Baseline) -> Bool {
        let hardware: DomainHardware = DomainHardware(file.xml)
        return Set(hardware.parts.keys).union(baseline.keys).contains { key in
            (hardware.parts[key].map { $0.data != nil } ?? key.hasPrefix("disk"))
                && hardware.digest(of: key) != baseline[key]?.first
        }
    }

    static func baseline(of domains: [DomainText]) -> Baseline {
        let all: [DomainHardware] = domains.map { DomainHardware($0.xml) }
        return all.flatMap(\.parts.keys).reduce(into: [:]) { baseline, key in
            baseline[key] = all.map { $0.digest(of: key) }.removingDuplicates
        }
    }

    private mutating func take(from source: DomainLayout, where belongs: (XMLTree) -> Bool) throws {
        for isDevice in [false, true] {
            let layout: DomainLayout = DomainLayout(result)
            let new: [DomainLayout.Element] = source.elements.filter { $0.isDevice == isDevice && belongs($0.xml) }
            let old: [DomainLayout.Element] = layout.elements.filter { $0.isDevice == isDevice && belongs($0.xml) }
            result = try DomainText(
                layout.replacing(old, by: new.map(source.text).joined(), isDevice: isDevice) {
                    $0.xml.name == new.first?.xml.name
                })
        }
    }
}
