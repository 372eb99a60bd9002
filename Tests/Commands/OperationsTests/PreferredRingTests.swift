import LinuxAccess
import Testing

@testable import Operations

@Suite struct PreferredRingTests {
    @Test func theServiceNetworkShouldNotBeThePreferredRing() async throws {
        let pair = try await SavedPair(SavedPair.service)
        try await pair.shell(
            """
            add resources '<primitive id="front" class="ocf" provider="heartbeat" type="IPaddr2"/>'
            crm_resource -r front -p ip -v 192.0.2.100
            """)
        let cib = try pair.read()
        func problems(_ rings: String..., totem: String = "") -> [String] {
            let addresses = rings.enumerated().map { "ring\($0)_addr: \($1)\n" }.joined()
            let file = CorosyncSection("totem {\n\(totem)\n}\nnodelist {\nnode {\n\(addresses)}\n}\n")
            return PreferredRingCheck(cib: cib, corosync: file).diagnoses().problems
        }
        let (service, cable) = ("192.0.2.1", "198.51.100.1")
        let secondPreferred = "interface {\nlinknumber: 1\nknet_link_priority: 2\n}"
        #expect(problems(service, cable) == ["warn preferred-ring "])
        #expect(problems(cable, service, totem: secondPreferred) == ["warn preferred-ring "])
        #expect(problems(service, cable, totem: secondPreferred) == [])
        #expect(problems(service, cable, totem: "link_mode: active") == [])
        #expect(problems(cable, service) == [])
        #expect(problems(service) == [])
    }
}
