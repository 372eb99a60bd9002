import Testing

@testable import AgentConfiguration

@Suite struct ChannelConfigurationTests {
    private static let mail = "type = 'mail'\nurl = 'smtp://localhost'\nfrom = 'a@b.example'\n"

    @Test(arguments: [
        ("", "1:1: A channel of type \"webhook\" needs either `url` or `url_file`"),
        ("type = 'email'\nto = ['a@b']", "2:1: `type` must be one of"),
        ("type = 'hook'", "2:1: A channel of type \"hook\" needs a `command`"),
        ("url = 'https://u:p@h.example/'", "2:1: `url` must be a URL with its scheme"),
        ("url = 'h.example'", "2:1: `url` must be a URL"),
        ("url = 'https://h.example:99999'", "2:1: `url` must be a URL"),
        ("url = 'ftp://h.example'", "2:1: The URL must begin with http:// or https://"),
        ("url = 'http://h.example'\ntoken_file = '/t'", "2:1: http:// would send the credentials unencrypted"),
        ("url = 'https://h.example'\ntoken = 'x'", "3:1: Secrets do not belong in this file"),
        ("url = 'https://h.example'\nusername = 'x'", "3:1: `username` and `password_file`"),
        (
            "url = 'https://h.example'\ncafile = '/x'",
            "3:1: Unknown key `cafile` in [[channel]]: did you mean `ca_file`?"
        ),
        ("url = 'https://h.example'\nto = ['a@b']", "3:1: A channel of type \"webhook\" does not use `to`"),
        ("url = 'https://h.example'\n[[channel]]\nurl = 'https://h.example'", "3:1: Two channels are named"),
        ("type = 'ntfy'\nurl = 'https://h.example/'", "3:1: The URL must end with the ntfy topic"),
        (mail, "2:1: A channel of type \"mail\" needs at least one address"),
        (mail + "to = [\"a@b\\r\\nBcc: c@d\"]", "5:1: `to` must be a bare mail address"),
        (mail + "to = ['a@b, c@d']", "5:1: `to` must be a bare mail address"),
    ])
    func mistakesAreReportedAtTheirKey(text: String, expected: String) {
        let found = problems("[[channel]]\n" + text)
        #expect(found.count == 1 && found[0].hasPrefix(expected), "\(found)")
    }

    @Test(arguments: [
        ("", true), ("0.0.0.0:80", true), ("[::1]:9746", true), ("::1:9746", false), ("127.0.0.1", false),
        ("host:80", false), ("127.0.0.1:80/x", false),
    ])
    func listenIsANumericAddressWithAPort(text: String, isValid: Bool) {
        #expect(problems("[monitor]\nlisten = '\(text)'").isEmpty == isValid)
    }

    @Test(arguments: [
        ("localhost", true), ("127.0.0.2:25", true), ("[::1]", true), ("127.0.0.1.example", false),
        ("192.0.2.1", false),
    ])
    func onlyLoopbackIsExemptFromTLS(host: String, isLoopback: Bool) {
        #expect(Endpoint("smtp://\(host)")?.isLoopback == isLoopback)
    }
}
