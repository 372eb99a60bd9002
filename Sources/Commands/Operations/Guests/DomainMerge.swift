internal import Cluster
internal import HealthModel

/// Carries the changes of a running guest into its definition, and keeps the edits that wait for its next start.
/// A disk that the guest writes to is always kept.
struct DomainMerge {
    /// By part: its digests in the file and in the running guest when they were last merged. Any other value of the
    /// running guest is a change that was made to it since.
    typealias Baseline = [String: [String]]

    /// In a baseline, this lists the running guest's devices. In that of `virsh edit`, it precedes each device's key.
    private static let devicesKey: String = "devices"
    /// In the baseline of `virsh edit`, this names the QEMU process whose libvirt made the offer.
    static let processKey: String = "process"
    /// libvirt adds these to a guest whose file lacks them.
    private static let implicit: Set<String> = ["console", "audio", "memballoon", "video", "input"]

    private(set) var result: DomainText
    /// The devices in which libvirt's definition differs from the result, because it is old or would lose data.
    private(set) var declined: [String] = []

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
        let (waiting, plugged): (DomainDevices, DomainDevices) = (DomainDevices(stored), DomainDevices(live))
        let earlier: [String]? = baseline?[Self.devicesKey]
        var devices: DomainDevices = DomainDevices(result)
        for key in Set(waiting.elements.keys).union(plugged.elements.keys).sorted() {
            let (kind, isLive): (String, Bool) = (String(key.prefix { $0 != " " }), plugged.elements[key] != nil)
            if kind == "interface" {
                // The running guest's interfaces have replaced the file's, of which this one waits for the next start.
                guard !isLive, earlier?.contains(key) == false, waiting.elements[key]?.xml.child("mac") != nil,
                    devices.elements[key] == nil
                else { continue }
                try devices.take(key, from: waiting)
            } else if kind != "disk", !Self.implicit.contains(kind), isLive != (waiting.elements[key] != nil),
                isLive != (earlier?.contains(key) == true)
            {
                try devices.take(key, from: plugged)
            }
        }
        try devices.freeSlots(usedBy: plugged)
        try addControllers(to: devices.domain, from: live, if: devices.domain.text != stored.text)
    }

    /// The file, with the memory, processors and devices that `virsh edit` has changed. What is as it was offered, or as the
    /// guest runs, is no change: libvirt's definition may be an old one. Other settings may have this host's CPU model written out.
    /// - Parameter process: identifies the running QEMU. While it is that of the offer, every difference from the offer is an edit.
    init(edited: DomainText, file: DomainText, offered: Baseline?, live: DomainText? = nil, process: String? = nil)
        throws
    {
        result = file
        let hardware: DomainHardware = DomainHardware(edited.xml)
        let changes: [DomainHardware.Difference] = DomainHardware(file.xml).differences(from: hardware).filter {
            ["memory", "processors"].contains($0.key) && offered?[$0.key]?.contains(hardware.digest(of: $0.key)) != true
        }
        try take(changes, from: edited)
        let (new, running): (DomainDevices, DomainDevices?) = (DomainDevices(edited), live.map(DomainDevices.init))
        let knowsOffer: Bool = offered?[Self.devicesKey] == []
        var devices: DomainDevices = DomainDevices(result)
        for key in Set(new.elements.keys).union(devices.elements.keys).sorted()
        where (new.digest(of: key), new.access(of: key)) != (devices.digest(of: key), devices.access(of: key)) {
            if !new.access(of: key).isEmpty,
                ![devices.access(of: key), running?.access(of: key)].contains(new.access(of: key))
            {
                try devices.take(key, from: new)
                continue
            }
            let isOffered: Bool =
                knowsOffer
                ? offered?["\(Self.devicesKey) \(key)"]?.first == new.digest(of: key)
                : new.elements[key] == nil || key.hasPrefix("disk")
                    || key.hasPrefix("interface")
                        && offered?["networks"]?.contains(hardware.digest(of: "networks")) == true
            let holdsData: Bool = DomainHardware(file.xml).parts[key]?.data != nil
            let mayBeLive: Bool = process == nil || offered?[Self.processKey]?.first != process
            if isOffered || holdsData || mayBeLive && running.map({ $0.digest(of: key) == new.digest(of: key) }) == true
            {
                declined.append(key)
            } else {
                try devices.take(key, from: new)
            }
        }
        try addControllers(to: devices.domain, from: edited, if: devices.domain.text != file.text)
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
        try addControllers(to: result, from: other, if: true)
    }

    /// A new device can bring its controller.
    private mutating func addControllers(to domain: DomainText, from other: DomainText, if isChanged: Bool) throws {
        result = domain
        let present: Set<[String?]> = Set(
            domain.xml.descendants("controller").map { [$0["type"], $0["index"] ?? "0"] })
        try take(from: DomainLayout(other)) {
            isChanged && $0.name == "controller" && !present.contains([$0["type"], $0["index"] ?? "0"])
        }
    }

    /// Whether a disk was removed, or a writable one added or replaced.
    static func changesDisks(_ file: DomainText, since baseline: Baseline) -> Bool {
        let hardware: DomainHardware = DomainHardware(file.xml)
        return Set(hardware.parts.keys).union(baseline.keys).contains { key in
            (hardware.parts[key].map { $0.data != nil } ?? key.hasPrefix("disk"))
                && hardware.digest(of: key) != baseline[key]?.first
        }
    }

    /// - Parameter domains: the running guest comes last.
    static func baseline(of domains: [DomainText]) -> Baseline {
        let all: [DomainHardware] = domains.map { DomainHardware($0.xml) }
        let devices: [String] = domains.last.map { DomainDevices($0).elements.keys.sorted() } ?? []
        return all.flatMap(\.parts.keys).reduce(into: [devicesKey: devices]) { baseline, key in
            baseline[key] = all.map { $0.digest(of: key) }.removingDuplicates
        }
    }

    /// Of the definition that `virsh edit` would open.
    static func baseline(offering domain: DomainText, process: String? = nil) -> Baseline {
        let devices: DomainDevices = DomainDevices(domain)
        var offer: Baseline = baseline(of: [domain])
        (offer[devicesKey], offer[processKey]) = ([], process.map { [$0] })
        return devices.elements.keys.reduce(into: offer) {
            $0["\(devicesKey) \($1)"] = devices.digest(of: $1).map { [$0] }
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
