internal import FoundationEssentials
package import HealthModel
internal import LinuxAccess

/// The QEMU guests that run on this node. A node is empty only if its own report of those outside the cluster names none.
package struct RunningGuests: Sendable {
    /// The report, as a transient node attribute. Pacemaker drops it when the node leaves.
    static let attribute: String = "#forewarn-outside-guests"
    private static let none: String = "none"

    /// libvirt keeps NAME.xml here for each running guest, and replaces it after every change. Unlike a query, the files are
    /// there while libvirt is stopped or hangs.
    private let folder: String

    package init(folder: String = "/run/libvirt/qemu") { self.folder = folder }

    /// nil if the folder cannot be read.
    package var names: [String]? {
        guard FileName.exists(folder) else { return [] }
        return try? KernelFile.names(in: folder).filter { $0.hasSuffix(".xml") }.map { String($0.dropLast(4)) }
    }

    /// Differs after a guest has started, stopped or changed.
    package var stamp: Int64? { (try? FileFacts.read(folder))?.modified }

    /// The guests that no drain moves. On a node in standby, they include a cluster's guest that Pacemaker does not run there.
    package func outside(_ cib: CIBReading, on node: String) -> [String]? {
        let isInStandby: Bool = PacemakerBoolean.holds(
            cib.transientAttributes(of: node)["standby"] ?? cib.permanentAttributes(of: node)["standby"])
        let managed: [String] = ManagedGuest.all(in: cib).filter { !isInStandby || $0.isActive(on: node) != false }
            .flatMap(\.domainNames)
        return names?.filter { !managed.contains($0) }
    }

    package func publish(in cluster: ClusterAccess, as node: String, _ cib: CIBReading) async throws(ClusterError) {
        guard let guests: [String] = outside(cib, on: node) else { return }
        try await cluster.publish(Self.attribute, as: Self.text(of: guests), of: node, in: cib)
    }

    /// Pacemaker does not preserve every character of a name.
    static func text(of guests: [String]) -> String {
        guests.isEmpty ? none : guests.map { "." + Data($0.utf8).base64EncodedString() }.joined()
    }

    /// nil without a report.
    static func reported(in attributes: [String: String]) -> [String]? {
        attributes[attribute].map(names)
    }

    static func names(in text: String) -> [String] {
        (text == none ? [] : text.split(separator: ".")).map {
            Printable.clean(Data(base64Encoded: String($0)) ?? Data($0.utf8))
        }
    }
}
