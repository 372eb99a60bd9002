import Testing

@testable import AgentConfiguration

@Suite struct UPSConfigurationTests {
    @Test(arguments: [("rack", "localhost"), ("apc-1.5k@node-a:3493", "node-a"), ("u@[::1]", "::1")])
    func aDeviceNamesItsServer(device: String, server: String) {
        #expect(Configuration.UPS.server(of: device) == server)
    }

    @Test(arguments: ["-l", "@host", "rack@", "my ups", "rack@host/x", "rack@host:99999", "rack@user@host"])
    func anythingElseIsRefused(device: String) { #expect(!TextForm.ups.accepts(device)) }
}
