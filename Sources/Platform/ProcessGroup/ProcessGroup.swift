internal import CCorosync

/// Membership of a Corosync process group. Its messages pass through memory alone, so they arrive from a node whose
/// disks hang. Use it from one thread at a time.
package final class ProcessGroup {
    package typealias Delivery = (sender: UInt32, text: String)

    private let member: ccorosync_member

    /// nil without Corosync, or before Pacemaker has opened it to the group `haclient`.
    package init?(joining name: String) {
        var joined: ccorosync_member = ccorosync_member()
        guard ccorosync_join(name, &joined) else { return nil }
        member = joined
    }

    deinit { ccorosync_leave(member) }

    /// Corosync's ID of this node.
    package var node: UInt32 { member.node }
    /// Readable when there is something to receive.
    package var descriptor: Int32 { member.descriptor }

    /// To every member, also this one. Corosync drops it while the membership changes.
    package func send(_ text: String) { _ = ccorosync_send(member, text) }

    /// What has arrived; nil if the connection is lost.
    package func receive() -> [Delivery]? {
        var arrived: [Delivery] = []
        let receiver: ccorosync_receiver = { context, sender, text, length in
            context.assumingMemoryBound(to: [Delivery].self).pointee.append(
                (sender, String(decoding: UnsafeRawBufferPointer(start: text, count: length), as: UTF8.self)))
        }
        return withUnsafeMutablePointer(to: &arrived) { ccorosync_receive(member, receiver, $0) } ? arrived : nil
    }
}
