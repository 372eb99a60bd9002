internal import Cluster
internal import HealthModel

/// Plans `protect vm --resize`, on the guest's node.
///
/// DRBD does not attach a disk if its resource file has a size below the last one, or above that of the device. The peer's
/// device cannot be measured from here, so the files have no size while the disk grows. The guest learns of it last.
struct DiskGrowth {
    let record: GuestRecord
    let survey: GuestSurvey
    let local: String
    let cluster: ClusterAccess

    private var name: String { record.name }

    /// "vda=20G". The units are powers of 1,024.
    static func parse(_ text: String) throws(OperationsError) -> (target: String, bytes: Int) {
        guard let match = text.wholeMatch(of: #/([a-z]+)=([0-9]{1,6})([MGT])(?:iB|B)?/#.ignoresCase()),
            let number: Int = Int(match.2)
        else {
            throw OperationsError(
                "--resize takes a disk and its new size in M, G or T, as in vda=200G. See virsh domblklist.")
        }
        return (match.1.lowercased(), number << (["M": 20, "G": 30][match.3.uppercased()] ?? 40))
    }

    // Swift 6.3's optimiser can crash when it splits this coroutine.
    @_optimize(none)
    func plan(for order: String) async throws -> GuestPlan {
        let (target, bytes): (String, Int) = try Self.parse(order)
        guard survey.host == local else {
            throw OperationsError("\(name) runs on \(survey.host ?? ""). Run the command there.")
        }
        let path: String? = try await survey.liveDefinition()?.writableDisks.first { $0.target == target }?.path
        guard let resource = record.replicated.first(where: { $0.layout.volumes.contains { $0.device == path } }),
            let index: Int = resource.layout.volumes.firstIndex(where: { $0.device == path })
        else {
            throw OperationsError(
                "\(target) is no disk of \(name) that this command has replicated; see virsh domblklist \(name). Grow any other disk with virsh blockresize."
            )
        }
        let replica: DRBDReplica = DRBDReplica(name: resource.name)
        let old: DRBDLayout.Volume = resource.layout.volumes[index]
        let new: DRBDLayout.Volume = DRBDLayout.Volume(minor: old.minor, bytes: bytes)
        let present: Int = try await replica.size(of: old.device)
        guard bytes >= present else {
            throw OperationsError("\(target) has \(present >> 20) MiB, and cannot shrink. Give a larger size.")
        }
        guard await replica.isInSync() else {
            throw OperationsError(
                "The copies of \(target) are not in sync. Wait until drbdadm status \(resource.name) shows both UpToDate."
            )
        }
        let backing: String = try await replica.run.lines(["drbdadm", "sh-ll-dev", "\(resource.name)/\(index)"])
            .joined()
        guard DRBDLayout.Volume.capacity(of: try await replica.size(of: backing)) >= bytes || bytes == present else {
            throw Self.tooSmall(backing, for: new)
        }
        var texts: [String: String] = [:]
        for node in record.nodes {
            texts[node] = String(decoding: try await survey.files(on: node).read(replica.file) ?? [], as: UTF8.self)
        }
        var plan: GuestPlan = GuestPlan()
        try addGrowth(to: new, from: present, volume: index, replica, texts: texts, plan: &plan)
        var next: GuestRecord = record
        if resource.name == name { next.drbd?.volumes[index] = new }
        if let added: Int = next.addedDisks?.firstIndex(of: resource) {
            next.addedDisks?[added].layout.volumes[index] = new
        }
        plan.add(["\(name): tell it the new size of \(target)"]) { [next] in
            try await next.store(in: cluster)
            try await Hypervisor().virsh(["blockresize", name, target, "\(bytes)B"])
        }
        plan.next = "grow the partition and the file system inside the guest."
        return plan
    }

    /// The resource file with another size for one volume; nil if it is not as this command writes it.
    static func resized(_ text: String, to volume: DRBDLayout.Volume) -> String? {
        guard let start = text.firstRange(of: "minor \(volume.minor);")?.upperBound,
            let size = text[start...].prefix(while: { $0 != "}" }).firstRange(of: #/size [0-9]+s;/#)
        else { return nil }
        return "\(text[..<size.lowerBound])size \(volume.bytes / 512)s;\(text[size.upperBound...])"
    }

    private func addGrowth(
        to volume: DRBDLayout.Volume, from present: Int, volume index: Int, _ replica: DRBDReplica,
        texts: [String: String],
        plan: inout GuestPlan
    ) throws {
        if let node: String = texts.first(where: { Self.resized($0.value, to: volume) == nil })?.key {
            throw OperationsError(
                "\(replica.file) on \(node) sets no size for \(volume.device). Grow it with drbdadm resize yourself."
            )
        }
        func write(bytes: Int) async throws {
            let sized: DRBDLayout.Volume = DRBDLayout.Volume(minor: volume.minor, bytes: bytes)
            for (node, text) in texts.compactMapValues({ Self.resized($0, to: sized) }) {
                try await survey.files(on: node).write(Array(text.utf8), to: replica.file, isText: true)
            }
        }
        func resize(bytes: Int) async throws {
            // A synchronisation could run towards the guest's node, and leave the guest without a whole copy of its own.
            try await replica.run.succeed([
                "drbdadm", "--", "--size=\(bytes / 512)s", "--assume-clean", "resize", "\(replica.name)/\(index)",
            ])
        }
        let step: String =
            "\(volume.device): grow from \(present >> 20) to \(volume.bytes >> 20) MiB on \(record.nodes.listed)"
        plan.add([step]) {
            try await write(bytes: 0)
            do {
                try await resize(bytes: volume.bytes)
                // The peer answers with the size of its device.
                for _ in 0..<20 where try await replica.size(of: volume.device) < volume.bytes {
                    try await Task.sleep(for: .milliseconds(500))
                }
                guard try await replica.size(of: volume.device) == volume.bytes else {
                    throw Self.tooSmall("the other node's device", for: volume)
                }
            } catch {
                try await resize(bytes: present)
                try await write(bytes: present)
                throw error
            }
            try await write(bytes: volume.bytes)
        }
    }

    private static func tooSmall(_ device: String, for volume: DRBDLayout.Volume) -> OperationsError {
        OperationsError(
            "The disk has not grown, because \(device) is too small. Extend the device on both nodes to \(volume.backingBytes >> 20 + 2) MiB, as with lvextend."
        )
    }
}
