internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// Whether a node's kernel answers on the kubelet's port. A refusal is an answer too.
enum PortProbe {
    /// One lost packet must not look like silence, and Linux repeats a SYN only after a second.
    private static let attempts: Int = 3
    private static let spacing: Duration = .milliseconds(333)

    /// - Parameter witnesses: running nodes. Unless one of them answers, the silence may be this pod's own.
    static func probe(_ addresses: [String], port: Int, witnesses: [KubeNode.Machine]) -> FenceTask.Outcome {
        guard !addresses.isEmpty else { return .failed("its Node has no IP address") }
        let found: [String: Bool] = answers(addresses.prefix(4).map { ($0, port) }, awaitsAll: true)
        guard found.isEmpty else { return .answers(acceptedAt: addresses.filter { found[$0] == true }) }
        let others: [(String, Int)] = witnesses.flatMap { node in
            node.addresses.prefix(4).map { ($0, node.kubeletPort) }
        }
        return answers(others, awaitsAll: false).isEmpty
            ? .failed("this pod reaches no kubelet's port. Check the network policies and firewalls for forewarn-fence")
            : .silent
    }

    /// For each address that answers, whether it accepts the connection.
    private static func answers(_ targets: [(address: String, port: Int)], awaitsAll: Bool) -> [String: Bool] {
        var (waiting, addresses, found): ([pollfd], [Int32: String], [String: Bool]) = ([], [:], [:])
        defer { for attempt in waiting { close(attempt.fd) } }
        func end(_ descriptor: Int32, with error: Int32) {
            if [0, ECONNREFUSED, ECONNRESET].contains(error), let address: String = addresses[descriptor] {
                found[address] = error == 0 || found[address] == true
            }
            waiting.removeAll { $0.fd == descriptor }
            close(descriptor)
        }
        func isDone() -> Bool { awaitsAll ? targets.allSatisfy { found[$0.address] != nil } : !found.isEmpty }
        for _ in 0..<attempts {
            for (address, port) in targets where found[address] == nil {
                guard let (descriptor, error) = connect(to: address, port: port) else { continue }
                waiting.append(pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0))
                addresses[descriptor] = address
                if error != EINPROGRESS { end(descriptor, with: error) }
            }
            let next: MonotonicInstant = MonotonicClock.now().advanced(by: spacing)
            while !isDone(),
                poll(&waiting, nfds_t(waiting.count), Int32(MonotonicClock.now().age(at: next).wholeMilliseconds)) > 0
            {
                for attempt in waiting where attempt.revents != 0 {
                    var (error, size): (Int32, socklen_t) = (0, socklen_t(MemoryLayout<Int32>.size))
                    getsockopt(attempt.fd, SOL_SOCKET, SO_ERROR, &error, &size)
                    end(attempt.fd, with: error)
                }
            }
            if isDone() { break }
        }
        return found
    }

    private static func connect(to address: String, port: Int) -> (descriptor: Int32, error: Int32)? {
        var hints: addrinfo = addrinfo()
        (hints.ai_socktype, hints.ai_flags) = (Int32(SOCK_STREAM.rawValue), AI_NUMERICHOST)
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(address, String(port), &hints, &found) == 0, let target: addrinfo = found?.pointee else {
            return nil
        }
        defer { freeaddrinfo(found) }
        let descriptor: Int32 = socket(
            target.ai_family, target.ai_socktype | Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        return (descriptor, Glibc.connect(descriptor, target.ai_addr, target.ai_addrlen) == 0 ? 0 : errno)
    }
}
