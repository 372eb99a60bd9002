internal import Cluster
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// The part of a guest's DRBD resource that both nodes share. Each node chooses its own backing devices.
struct DRBDLayout: Codable, Equatable {
    struct Volume: Codable, Equatable {
        let minor: Int
        var bytes: Int

        var device: String { "/dev/drbd\(minor)" }
        /// With DRBD's metadata: one bit for each 4 KiB, and its log.
        var backingBytes: Int { bytes + bytes / 32768 + (1 << 20) }

        /// The whole mebibytes that a backing device of this size holds.
        static func capacity(of backing: Int) -> Int { (max(0, backing - backing / 32768 - (1 << 20)) >> 20) << 20 }
    }

    static let fenceHandler: String = "/usr/share/forewarn/pacemaker/drbd-fence-peer"

    let port: Int
    let addresses: [String: String]
    var volumes: [Volume]

    init(sizes: [Int], addresses: [String: String], usedPorts: [Int], usedMinors: [Int]) {
        self.addresses = addresses
        port = (7800...).first { !usedPorts.contains($0) } ?? 7800
        volumes = zip(sizes, (100...).lazy.filter { !usedMinors.contains($0) }).map {
            Volume(minor: $1, bytes: ($0 + 4095) / 4096 * 4096)
        }
    }

    /// - Parameter given: "NODE=ADDRESS". The default is a node's last Corosync ring, usually the direct cable.
    static func addresses(of nodes: [String], given: [String], corosync: CorosyncSection?, run: ProgramRunner)
        async throws -> [String: String]
    {
        var found: [String: String] = [:]
        for node in nodes {
            let ring: String? = corosync?.sections("nodelist", "node").first { $0["name"] ?? $0["ring0_addr"] == node }?
                .ringAddresses.max { $0.ring < $1.ring }?.address
            var address: String =
                given.isEmpty
                ? ring ?? ""
                : given.last { $0.hasPrefix(node + "=") }.map { String($0.dropFirst(node.count + 1)) } ?? ""
            if given.isEmpty, !address.isEmpty, !isNumeric(address) {
                address =
                    (try? await run.lines(["getent", "ahosts", address]))?.first.map { String($0.prefix { $0 != " " }) }
                    ?? ""
            }
            guard isNumeric(address), !address.hasPrefix("127."), !found.values.contains(address) else {
                throw OperationsError(
                    "\(node) has no usable IP address for replication. Give \(nodes.map { "--drbd-address \($0)=ADDRESS" }.joined(separator: " "))."
                )
            }
            found[node] = address
        }
        return found
    }

    private static func isNumeric(_ address: String) -> Bool {
        var parsed: in6_addr = in6_addr()
        return inet_pton(address.contains(":") ? AF_INET6 : AF_INET, address, &parsed) == 1
    }

    /// The split-brain policies discard only a copy without changes. Under a busy guest, the default c-min-rate lets a
    /// resynchronisation fall to 250 KiB/s.
    func file(name: String, guest: String? = nil, devices: [String], isVersion9: Bool) -> String {
        let fencing: String = "\n    fencing resource-and-stonith;"
        let unfence: String = "\"/usr/lib/drbd/crm-unfence-peer\(isVersion9 ? ".9" : "").sh\";"
        let disks: [String] = zip(volumes, devices).enumerated().map {
            "  volume \($0) { device minor \($1.0.minor); disk \"\($1.1)\"; meta-disk internal; disk { size \($1.0.bytes / 512)s; } }"
        }
        let hosts: [String] = addresses.sorted { $0.key < $1.key }.map {
            "  on \($0) { address \($1.contains(":") ? "ipv6 [\($1)]" : $1):\(port); }"
        }
        return """
            # Written by forewarn protect vm. The backing disks are this node's; keep everything else the same on both nodes.
            resource "\(name)" {
              net {
                protocol C;
                allow-two-primaries yes;
                after-sb-0pri discard-zero-changes;
                after-sb-1pri consensus;
                after-sb-2pri disconnect;
                ping-timeout 30;\(isVersion9 ? fencing : "")
              }
              disk {
                c-min-rate 20M;
                on-io-error detach;\(isVersion9 ? "" : fencing)
              }
              handlers {
                fence-peer "\(Self.fenceHandler) \(guest ?? name)";
                unfence-peer \(unfence)\(isVersion9 ? "" : "\n    after-resync-target " + unfence)
              }
            \((disks + hosts).joined(separator: "\n"))
            }

            """
    }
}
