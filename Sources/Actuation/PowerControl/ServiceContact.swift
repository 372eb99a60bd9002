internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// Whether anything answers at an address, without a login. A slow BMC does so at once, and one without power never does.
package enum ServiceContact {
    case tcp
    case ipmi

    /// Get Channel Authentication Capabilities, with which every login starts. It takes no session (IPMI 2.0, 22.13).
    private static let greeting: [UInt8] = [
        0x06, 0, 0xFF, 0x07, 0, 0, 0, 0, 0, 0, 0, 0, 0, 9, 0x20, 0x18, 0xC8, 0x81, 0, 0x38, 0x8E, 0x04, 0xB5,
    ]
    private static let interval: Duration = .milliseconds(500)

    /// - Parameter givesUp: is asked before each repetition.
    /// - Returns: nil if the name cannot be looked up, or the wait was interrupted.
    package func answers(host: String, port: UInt16, within limit: Duration, givesUp: () -> Bool = { false }) -> Bool? {
        var hints: addrinfo = addrinfo()
        hints.ai_socktype = Int32((self == .tcp ? SOCK_STREAM : SOCK_DGRAM).rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host.filter { $0 != "[" && $0 != "]" }, String(port), &hints, &list) == 0, let list else {
            return nil
        }
        defer { freeaddrinfo(list) }
        // Earlier attempts stay open, so that a late answer counts.
        var attempts: [pollfd] = []
        defer { for attempt in attempts { close(attempt.fd) } }
        var next: MonotonicInstant = MonotonicClock.now()
        var isFirst: Bool = true
        let end: MonotonicInstant = next.advanced(by: limit)
        while MonotonicClock.now() < end {
            guard !Interruption.isRequested else { return nil }
            if MonotonicClock.now() >= next {
                guard isFirst || !givesUp() else { return false }
                isFirst = false
                attempts += sequence(first: list) { $0.pointee.ai_next }.compactMap { attempt($0.pointee) }
                next = MonotonicClock.now().advanced(by: Self.interval)
            }
            guard poll(&attempts, nfds_t(attempts.count), Interruption.pollMilliseconds) > 0 else { continue }
            if attempts.contains(where: { $0.revents == $0.events }) { return true }
            for refused in attempts where refused.revents != 0 { close(refused.fd) }
            attempts.removeAll { $0.revents != 0 }
        }
        return false
    }

    private func attempt(_ address: addrinfo) -> pollfd? {
        let descriptor: Int32 = socket(
            address.ai_family, address.ai_socktype | Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        switch self {
        case .tcp: _ = connect(descriptor, address.ai_addr, address.ai_addrlen)
        case .ipmi: _ = sendto(descriptor, Self.greeting, Self.greeting.count, 0, address.ai_addr, address.ai_addrlen)
        }
        return pollfd(fd: descriptor, events: Int16(self == .tcp ? POLLOUT : POLLIN), revents: 0)
    }
}

extension BMCTarget {
    var contact: ServiceContact { redfish == nil ? .ipmi : .tcp }

    /// - Throws: if the BMC stays silent for `limit`.
    func requireContact(within limit: Duration, device: String) throws(PowerError) {
        guard contact.answers(host: host, port: port, within: limit) == false else { return }
        throw silence(device, "silent for contact_timeout, \(limit.wholeMilliseconds) ms")
    }

    func silence(_ device: String, _ detail: String) -> PowerError {
        var error: PowerError = PowerError(.timeout, device: device, detail: detail)
        error.transport = redfish == nil ? .ipmi : .redfish
        return error
    }
}
