internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// For the commands that work with one BMC. They read the CIB that Pacemaker keeps on disk, and do not ask the cluster: whether
/// a node can be fenced is a question for the day on which the cluster does not run.
extension ConfiguredDevice {
    /// The CIB on disk (pacemaker-based(7)); readable for root and hacluster.
    static let standardPath: String = "/var/lib/pacemaker/cib/cib.xml"

    /// The BMC that was enrolled.
    var pin: BMCPin? { text("bmc_identity").flatMap { BMCPin($0) } }

    /// All devices.
    static func read(_ path: String) throws(OperationsError) -> [ConfiguredDevice] {
        let document: [UInt8]
        do {
            document = try TextFile.read(path, limit: XMLTree.sizeLimit)
        } catch {
            throw OperationsError("The cluster's configuration cannot be read: \(error) Run this as root on a node.")
        }
        do {
            return try devices(in: document)
        } catch {
            throw OperationsError("\(path) is truncated or is not a CIB.")
        }
    }

    static func devices(in document: [UInt8]) throws -> [ConfiguredDevice] {
        devices(in: try XMLTree(parsing: document).resolvingReferences())
    }

    /// The device of type fence_forewarn for a node.
    ///
    /// - Parameter name: which one, if there are several.
    /// - Throws: a sentence if there is none, or more than one.
    static func find(
        for node: String, named name: String?, among devices: [ConfiguredDevice]
    ) throws(OperationsError) -> ConfiguredDevice {
        let all: [ConfiguredDevice] = devices.filter { $0.type == "fence_forewarn" }
        let found: [ConfiguredDevice] = all.filter { $0.names(node) && (name == nil || $0.id == name) }
        guard let device = found.first else {
            let known: String = Set(all.flatMap(\.targets)).sorted().joined(separator: ", ")
            throw OperationsError(
                "No fence device\(name.map { " \($0)" } ?? "") of type fence_forewarn names the node \(node) in pcmk_host_list, pcmk_host_map or plug; "
                    + (known.isEmpty ? "create one, or give its options with --set." : "there are some for \(known)."))
        }
        guard found.count == 1 else {
            let names: String = found.map(\.id).joined(separator: ", ")
            throw OperationsError("Several fence devices are for \(node): \(names); say which with --device.")
        }
        return device
    }
}
