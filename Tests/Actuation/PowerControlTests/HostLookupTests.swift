import Testing

@testable import PowerControl

@Suite struct HostLookupTests {
    @Test(arguments: [
        ("192.0.2.7", "192.0.2.7"), ("[2001:db8::7]", "2001:db8::7"), ("2001:db8::7", "2001:db8::7"),
        ("localhost", "127.0.0.1"),
    ])
    func aNameBecomesItsAddress(host: String, address: String) {
        #expect(HostLookup.answer(for: host) == .address(address))
    }

    /// Without a name server nobody can tell whether there is such a name; it is asked again then.
    @Test func aNameThatNobodyKnowsHasNone() {
        #expect([.none, .later].contains(HostLookup.answer(for: "no.such.name.invalid")))
    }
}
