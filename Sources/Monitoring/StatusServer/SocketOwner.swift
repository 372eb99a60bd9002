internal import Glibc
internal import NIOCore

/// Whose socket is at the client's end of a TCP connection, according to the kernel (sock_diag(7)).
enum SocketOwner: Equatable {
    case user(UInt32)
    /// It is not in this network namespace.
    case absent
    /// It has been closed, or the kernel did not answer.
    case unknown

    /// Of linux/netlink.h and linux/sock_diag.h.
    private static let (sockDiag, errorType, byFamily, request): (Int32, UInt16, UInt16, UInt16) = (4, 2, 20, 1)

    init(client: SocketAddress, server: SocketAddress) {
        let answer: [UInt8] = Self.ask(Self.question(client: client, server: server))
        func field<Value: FixedWidthInteger & BitwiseCopyable>(at offset: Int, _: Value.Type) -> Value? {
            guard answer.count >= offset + MemoryLayout<Value>.size else { return nil }
            return answer.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: offset, as: Value.self) }
        }
        // The offsets are those of nlmsghdr, followed by nlmsgerr or inet_diag_msg.
        let type: UInt16? = field(at: 4, UInt16.self)
        if type == Self.errorType, field(at: 16, Int32.self) == -ENOENT {
            self = .absent
        } else if type != Self.byFamily {
            self = .unknown
        } else if field(at: 22, UInt16.self) == 0 {
            // Without such a connection, the kernel names a socket that listens on the client's port.
            self = .absent
        } else if let user: UInt32 = field(at: 80, UInt32.self), field(at: 84, UInt32.self) ?? 0 != 0 {
            // Only with an inode, because a closed socket can seem to be root's.
            self = .user(user)
        } else {
            self = .unknown
        }
    }

    /// An nlmsghdr and an inet_diag_req_v2 for the one socket whose own address is `client`.
    private static func question(client: SocketAddress, server: SocketAddress) -> [UInt8] {
        func bytes(_ value: some FixedWidthInteger) -> [UInt8] { withUnsafeBytes(of: value, Array.init) }
        let ends: [SocketAddress] = [client, server]
        let parts: [[UInt8]] = [
            bytes(UInt32(72)), bytes(byFamily), bytes(request), bytes(UInt64(0)),
            [UInt8(client.host.count == 4 ? AF_INET : AF_INET6), UInt8(IPPROTO_TCP), 0, 0], bytes(UInt32.max),
            ends.flatMap { bytes(UInt16($0.port ?? 0).bigEndian) },
            ends.flatMap { $0.host + [UInt8](repeating: 0, count: 16 - $0.host.count) }, client.scope,
            bytes(UInt64.max),
        ]
        return Array(parts.joined())
    }

    /// Empty after any failure. The kernel has answered when `send` returns.
    private static func ask(_ question: [UInt8]) -> [UInt8] {
        let raw: Int32 = socket(AF_NETLINK, Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue), sockDiag)
        guard raw >= 0 else { return [] }
        defer { close(raw) }
        guard send(raw, question, question.count, 0) == question.count else { return [] }
        var answer: [UInt8] = [UInt8](repeating: 0, count: 1024)
        let count: Int = recv(raw, &answer, answer.count, Int32(MSG_DONTWAIT))
        return Array(answer.prefix(max(0, count)))
    }
}

extension SocketAddress {
    /// A sockaddr_in or sockaddr_in6, whose members Swift attributes to a private module of NIO.
    private var raw: [UInt8] { withSockAddr { Array(UnsafeRawBufferPointer(start: $0, count: $1)) } }

    /// The IP address in network order. One that IPv6 has mapped from IPv4 has its own 4 bytes.
    var host: [UInt8] {
        guard case .v6 = self else { return Array(raw[4..<8]) }
        let mapped: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255]
        return Array(raw[8...].starts(with: mapped) ? raw[20..<24] : raw[8..<24])
    }

    var isLoopback: Bool { host.count == 4 ? host[0] == 127 : host.drop { $0 == 0 } == [1] }

    /// The interface of a link-local address.
    fileprivate var scope: [UInt8] { host.count == 16 ? Array(raw[24..<28]) : [0, 0, 0, 0] }
}
