import Glibc

/// This host's addresses, without loopback and link-local ones. It needs no network socket, so it works in a sandbox that
/// allows only AF_UNIX.
package enum HostAddresses {
    private static let limit: Int = 256

    package static func read() -> [String] { (version4() + version6()).compactMap(InternetAddress.text) }

    /// The kernel answers SIOCGIFCONF on a socket of any family (netdevice(7)).
    private static func version4() -> [[UInt8]] {
        let raw: Int32 = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard raw >= 0 else { return [] }
        defer { close(raw) }
        var entries: [ifreq] = Array(repeating: ifreq(), count: limit)
        let count: Int = entries.withUnsafeMutableBufferPointer { buffer in
            var request: ifconf = ifconf()
            request.ifc_len = Int32(buffer.count * MemoryLayout<ifreq>.stride)
            request.ifc_ifcu.ifcu_req = buffer.baseAddress
            return ioctl(raw, UInt(SIOCGIFCONF), &request) == 0 ? Int(request.ifc_len) / MemoryLayout<ifreq>.stride : 0
        }
        return entries.prefix(count).map { withUnsafeBytes(of: $0.ifr_ifru.ifru_addr) { Array($0[4..<8]) } }
            .filter { $0[0] != 127 && !$0.starts(with: [169, 254]) }
    }

    /// Each line has the address in 32 digits, the interface's index, the prefix length and the scope.
    private static func version6() -> [[UInt8]] {
        let bytes: [UInt8] = (try? KernelFile.read("/proc/net/if_inet6")) ?? []
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line in
            let words: [Substring] = line.split(separator: " ")
            guard words.count > 3, words[0].count == 32, words[3] == "00" else { return nil }
            return (0..<16).compactMap { UInt8(words[0].dropFirst($0 * 2).prefix(2), radix: 16) }
        }
    }
}
