/// What the kernel calls this server, to be compared with what a cluster calls its nodes.
package struct HostName: Sendable {
    private let name: String

    /// - Parameter name: nil for that of the running kernel (uname(2)).
    package init(_ name: String? = nil) {
        self.name = (name ?? KernelFile.line("/proc/sys/kernel/hostname") ?? "").lowercased()
    }

    /// Whether that node is this server. One of the two may have a domain that the other has not; two domains have to agree.
    package func names(_ node: String) -> Bool {
        let node = node.lowercased()
        return !name.isEmpty && (name == node || name.hasPrefix(node + ".") || node.hasPrefix(name + "."))
    }
}
