import Cluster
import LinuxAccess
import Testing

@testable import Operations

@Suite struct DeviceBindingTests {
    private func options(after uuid: String, on pair: SavedPair) async throws -> [String?] {
        try await DeviceBinding(node: "node-a", machine: #require(SystemUUID(uuid))).apply(
            in: ClusterAccess(runner: pair)
        ) { _ in }
        let device = try #require(pair.fencing().devices.first { $0.names("node-a") })
        return [device.text("bmc_identity"), device.text("system_uuid")]
    }

    @Test func anIdentityHoldsOnlyForTheServerThatItWasRecordedWith() async throws {
        let (first, second) = ("11111111-2222-3333-4444-555555555555", "aaaaaaaa-2222-3333-4444-555555555555")
        let pair: SavedPair = try await .enrolled()
        let peer = try pair.fencing().devices.first { $0.names("node-b") }?.options
        // As release 0.5.0 enrolled a BMC that keeps a number of its own.
        let identity = "0123456789abcdef0123456789abcdef/1/2/3"
        try await pair.shell(
            "crm_resource -r fence-node-a -d system_uuid; crm_resource -r fence-node-a -p bmc_identity -v \(identity)")
        #expect(try await options(after: first, on: pair) == [identity, nil])
        let binding = try DeviceBinding(node: "node-a", machine: #require(SystemUUID(first)))
        #expect(try binding.diagnoses(in: pair.read()).map(\.status) == [.fail])
        try await pair.shell("crm_resource -r fence-node-a -p system_uuid -v \(first)")
        #expect(try await options(after: first, on: pair) == [identity, first])
        #expect(try binding.diagnoses(in: pair.read()).isEmpty)
        for _ in 0..<2 { #expect(try await options(after: second, on: pair) == [nil, second]) }
        // A BMC that has the server's UUID needs no record.
        let own = first.replacing("-", with: "") + "/1/2/3"
        try await pair.shell("crm_resource -r fence-node-a -p bmc_identity -v \(own)")
        #expect(try await options(after: first, on: pair) == [own, first])
        #expect(try pair.fencing().devices.first { $0.names("node-b") }?.options == peer)
    }
}
