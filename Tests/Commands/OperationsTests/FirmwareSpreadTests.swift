import FoundationEssentials
import LinuxAccess
import Testing

@testable import Operations

struct FirmwareSpreadTests {
    /// Three nodes' TPM files, each a list of the keys that were sealed. The guest changes its state, is checked, and starts on
    /// another node's copy as after a crash. No check may remove a key from any node, and none may leave an older copy behind.
    @Test(arguments: UInt64(1)...20) func noCopyIsReplacedByOneThatLacksAKey(seed: UInt64) async throws {
        let directory: String = "/tmp/forewarn-firmware-\(UUID().uuidString)"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let nodes: [NodeFiles] = (0..<3).map { NodeFiles(node: "\($0)", remote: nil, root: "\(directory)/\($0)") }
        let file: FirmwareFile = FirmwareFile(label: "TPM state", path: "/tpm")
        var (host, state): (Int, UInt64) = (0, seed)
        func keys() async throws -> [[UInt8]] {
            var found: [[UInt8]] = []
            for node in nodes { found.append(try await node.read(file.path) ?? []) }
            return found
        }
        for key in UInt8(1)...30 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            let choice: Int = Int(state >> 33) % 8
            if choice == 0 { host = (host + 1) % 3 }
            try await nodes[host].replace(file.path, with: keys()[host] + [key], isText: false)
            guard choice > 2 else { continue }
            let before: [[UInt8]] = try await keys()
            let reachable: [Int] = (0..<3).filter { $0 != host && (choice != 3 || $0 != 2) }
            let outcomes: [String: FirmwareSpread.Outcome] = await FirmwareSpread(name: "vm", own: nodes[host])
                .send(file, to: reachable.map { nodes[$0] })
            let after: [[UInt8]] = try await keys()
            for peer in reachable {
                let isOlder: Bool = before[host].starts(with: before[peer])
                #expect(after[peer] == (isOlder ? before[host] : before[peer]))
                #expect(outcomes["\(peer)"] == (isOlder ? .copied : .diverged))
                if !isOlder { #expect(try await nodes[peer].read(file.path + FirmwareState.diverged) == before[peer]) }
            }
        }
    }
}
