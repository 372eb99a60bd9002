internal import Glibc

/// The address behind a host name. It is looked up once a run: FreeIPMI would ask for each session, and the name server may be
/// gone together with the node that is to be fenced.
enum HostLookup {
    enum Answer: Equatable {
        /// As text.
        case address(String)
        /// The name server does not answer; it may later.
        case later
        /// There is no such name, or nobody can tell.
        case none
    }

    /// - Parameter host: a name, or an address, which is its own answer and asks nobody. An IPv6 address may have brackets.
    static func answer(for host: String) -> Answer {
        let name = host.hasPrefix("[") ? String(host.dropFirst().dropLast()) : host
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_DGRAM.rawValue)
        var found: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(name, nil, &hints, &found)
        guard code == 0, let first = found else { return code == EAI_AGAIN ? .later : .none }
        defer { freeaddrinfo(found) }
        // A BMC with both is surest to answer at the older one.
        let chosen =
            sequence(first: first) { $0.pointee.ai_next }.first { $0.pointee.ai_family == AF_INET } ?? first
        // Room for the longest address with its scope (getnameinfo(3), NI_MAXHOST).
        let text = withUnsafeTemporaryAllocation(of: CChar.self, capacity: 1025) { buffer -> String? in
            guard let start = buffer.baseAddress,
                getnameinfo(
                    chosen.pointee.ai_addr, chosen.pointee.ai_addrlen, start, socklen_t(buffer.count), nil, 0,
                    NI_NUMERICHOST) == 0
            else { return nil }
            return String(cString: start)
        }
        return text.map { .address($0) } ?? .none
    }
}
