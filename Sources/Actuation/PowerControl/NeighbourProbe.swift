internal import Glibc
internal import HealthModel
internal import LinuxAccess

package enum PeerPresence: Sendable {
    case answers
    /// It was asked somewhere and answered nowhere, while this node's gateway, if it has one, did answer.
    case silent
    /// It could not be asked, or this node may be cut off itself.
    case unknown
}

/// Asks directly connected networks whether the peer's kernel still answers, by ARP and IPv6 neighbour discovery. Packet filters
/// rarely drop those, and the kernel's own neighbour table would remember a dead peer for too long.
enum NeighbourProbe {
    private static let rounds: Int = 3
    private static let roundTime: Duration = .milliseconds(200)

    static func ask(_ peerAddresses: [String], note: (String) -> Void) -> PeerPresence {
        let links: [NeighbourLink] = NeighbourLink.all()
        let peers: [[UInt8]] = peerAddresses.compactMap(InternetAddress.parse).filter { address in
            !links.contains { $0.address == address }
        }
        let gateway: [UInt8]? = gateway().flatMap { address in
            !peers.contains(address) && links.contains { $0.contains(address) } ? address : nil
        }
        var queries: [NeighbourQuery] = []
        defer { for query in queries { close(query.descriptor) } }
        for address in peers + (gateway.map { [$0] } ?? []) {
            guard let link = links.first(where: { $0.hasCarrier && $0.contains(address) }) else { continue }
            guard let query = NeighbourQuery(for: address, on: link) else {
                note("the peer cannot be probed: a raw socket was refused")
                return .unknown
            }
            queries.append(query)
        }
        var asked: Set<[UInt8]> = []
        var answered: Set<[UInt8]> = []
        for _ in 0..<rounds where answered.isDisjoint(with: peers) {
            asked.formUnion(queries.filter { $0.send() }.map(\.address))
            SystemPowerClock().sleep(until: MonotonicClock.now().advanced(by: roundTime))
            answered.formUnion(queries.filter { $0.hasAnswer() }.map(\.address))
        }
        let text: (Set<[UInt8]>) -> String = { $0.compactMap(InternetAddress.text).sorted().joined(separator: " ") }
        note("neighbours asked: \(text(asked)); answered: \(text(answered))")
        guard answered.isDisjoint(with: peers) else { return .answers }
        return !asked.isDisjoint(with: peers) && gateway.map(answered.contains) ?? true ? .silent : .unknown
    }

    /// Of the first IPv4 default route. The kernel prints the address as a number in host byte order.
    private static func gateway() -> [UInt8]? {
        let bytes: [UInt8] = (try? KernelFile.start(of: "/proc/thread-self/net/route", bytes: 4096)) ?? []
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") {
            let words: [Substring] = line.split(separator: "\t")
            guard words.count > 7, words[7] == "00000000", let number = UInt32(words[2], radix: 16), number != 0 else {
                continue
            }
            return withUnsafeBytes(of: number) { Array($0) }
        }
        return nil
    }
}

/// An address of this node on an Ethernet interface.
private struct NeighbourLink {
    let index: UInt32
    let hardwareAddress: [UInt8]
    let address: [UInt8]
    let mask: [UInt8]
    let hasCarrier: Bool

    func contains(_ other: [UInt8]) -> Bool {
        other.count == address.count && address.indices.allSatisfy { (address[$0] ^ other[$0]) & mask[$0] == 0 }
    }

    static func all() -> [NeighbourLink] {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0, let list else { return [] }
        defer { freeifaddrs(list) }
        let entries: [ifaddrs] = sequence(first: list) { $0.pointee.ifa_next }.map(\.pointee).filter {
            $0.ifa_addr != nil
        }
        func bytes(_ address: UnsafeMutablePointer<sockaddr>, _ range: Range<Int>) -> [UInt8] {
            Array(UnsafeRawBufferPointer(start: address, count: range.upperBound)[range])
        }
        // An address's label is the interface's name, with an optional suffix after a colon.
        func name(_ entry: ifaddrs) -> String { String(String(cString: entry.ifa_name).prefix { $0 != ":" }) }
        var hardware: [String: [UInt8]] = [:]
        // struct sockaddr_ll has the hardware type at offset 8, where Ethernet is 1, and the address at 12 (packet(7)).
        for entry in entries where entry.ifa_addr.pointee.sa_family == AF_PACKET {
            guard bytes(entry.ifa_addr, 8..<10) == UInt16(1).hostBytes else { continue }
            hardware[name(entry)] = bytes(entry.ifa_addr, 12..<18)
        }
        return entries.compactMap { entry in
            let family: Int32 = Int32(entry.ifa_addr.pointee.sa_family)
            guard [AF_INET, AF_INET6].contains(family), let mask = entry.ifa_netmask, let own = hardware[name(entry)]
            else {
                return nil
            }
            let range: Range<Int> = family == AF_INET ? 4..<8 : 8..<24
            return NeighbourLink(
                index: if_nametoindex(name(entry)), hardwareAddress: own, address: bytes(entry.ifa_addr, range),
                mask: bytes(mask, range), hasCarrier: entry.ifa_flags & UInt32(IFF_RUNNING) != 0)
        }
    }
}

/// One question for one address: an ARP request (RFC 826) or a neighbour solicitation (RFC 4861).
private struct NeighbourQuery {
    let address: [UInt8]
    let descriptor: Int32
    private let destination: [UInt8]
    private let packet: [UInt8]

    init?(for address: [UInt8], on link: NeighbourLink) {
        let flags: UInt32 = SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue
        self.address = address
        if address.count == 4 {
            descriptor = socket(AF_PACKET, Int32(SOCK_DGRAM.rawValue | flags), Int32(UInt16(0x0806).bigEndian))
            let broadcast: [UInt8] = [0, 0, 0, 6, 255, 255, 255, 255, 255, 255, 0, 0]
            destination = [UInt16(AF_PACKET).hostBytes, [8, 6], link.index.hostBytes, broadcast].flatMap { $0 }
            packet = [[0, 1, 8, 0, 6, 4, 0, 1], link.hardwareAddress, link.address, [0, 0, 0, 0, 0, 0], address].flatMap
            { $0 }
        } else {
            descriptor = socket(AF_INET6, Int32(SOCK_RAW.rawValue | flags), Int32(IPPROTO_ICMPV6))
            let group: [UInt8] = [0xFF, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xFF] + address.suffix(3)
            destination = [UInt16(AF_INET6).hostBytes, [0, 0, 0, 0, 0, 0], group, link.index.hostBytes].flatMap { $0 }
            packet = [[135, 0, 0, 0, 0, 0, 0, 0], address, [1, 1], link.hardwareAddress].flatMap { $0 }
            var hops: Int32 = 255
            setsockopt(descriptor, Int32(IPPROTO_IPV6), IPV6_MULTICAST_HOPS, &hops, 4)
        }
        guard descriptor >= 0 else { return nil }
    }

    func send() -> Bool {
        destination.withUnsafeBytes {
            sendto(
                descriptor, packet, packet.count, 0, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self),
                socklen_t($0.count)) == packet.count
        }
    }

    /// Any ARP packet from the address counts, or an advertisement for it.
    func hasAnswer() -> Bool {
        var buffer: [UInt8] = Array(repeating: 0, count: 64)
        for _ in 0..<4096 {
            let count: Int = recv(descriptor, &buffer, buffer.count, 0)
            guard count >= 0 else { break }
            guard count >= 24 else { continue }
            if address.count == 4
                ? Array(buffer[14..<18]) == address : buffer[0] == 136 && Array(buffer[8..<24]) == address
            {
                return true
            }
        }
        return false
    }
}

extension FixedWidthInteger {
    fileprivate var hostBytes: [UInt8] { withUnsafeBytes(of: self) { Array($0) } }
}
