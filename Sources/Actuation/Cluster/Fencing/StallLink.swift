internal import Dispatch
internal import ProcessGroup
internal import StallWatch

/// The actuator's way to the `forewarn-stall` of every node.
protocol StallLink: Sendable {
    typealias Receiver = @Sendable (StallMessage, _ sender: UInt32, _ isLocal: Bool) -> Void

    /// Does nothing while it is connected.
    func connect(_ receiver: @escaping Receiver)
    /// A message can be lost.
    func send(_ message: StallMessage)
}

/// Through Corosync. Its library blocks while Corosync hangs, so it is called on a queue of its own.
///
/// It is safe to share: `group` and `source` are private, and only blocks on the serial `queue` touch them. Those are the
/// bodies of `connect` and `send`, and the two handlers of the source, which targets that queue.
final class CorosyncStallLink: StallLink, @unchecked Sendable {
    private let queue: DispatchQueue = DispatchQueue(label: "forewarn.stalls")
    private var group: ProcessGroup?
    private var source: (any DispatchSourceRead)?

    func connect(_ receiver: @escaping Receiver) {
        queue.async { [self] in
            guard group == nil, let joined: ProcessGroup = ProcessGroup(joining: StallMessage.group) else { return }
            (group, source) = (joined, DispatchSource.makeReadSource(fileDescriptor: joined.descriptor, queue: queue))
            source?.setEventHandler { self.deliver(to: receiver) }
            // The descriptor has to outlive its source.
            source?.setCancelHandler { (self.group, self.source) = (nil, nil) }
            source?.activate()
        }
    }

    func send(_ message: StallMessage) { queue.async { self.group?.send(message.text) } }

    private func deliver(to receiver: Receiver) {
        guard let group, let arrived: [ProcessGroup.Delivery] = group.receive() else { return source?.cancel() ?? () }
        for (sender, text) in arrived {
            if let message: StallMessage = StallMessage(text) { receiver(message, sender, sender == group.node) }
        }
    }
}
