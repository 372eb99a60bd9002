import LinuxAccess
import Testing

@Suite struct HostNameTests {
    @Test(arguments: [
        ("node-a", "node-a", true), ("node-a.example.com", "node-a", true), ("Node-A", "node-a.example.com", true),
        ("db.east.example", "db.west.example", false), ("node-ab", "node-a", false), ("", "", false),
    ])
    func aDomainMayBeLeftOut(kernel: String, node: String, isSame: Bool) {
        #expect(HostName(kernel).names(node) == isSame)
    }
}
