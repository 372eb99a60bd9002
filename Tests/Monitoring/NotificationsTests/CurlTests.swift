import LinuxAccess
import Testing

@testable import Curl

@Suite struct CurlTests {
    @Test(arguments: ["file:///dev/null", "smtp://127.0.0.1:9", "127.0.0.1:9", " http://127.0.0.1:9"])
    func aRequestTakesNoOtherScheme(url: String) {
        let error = #expect(throws: TransferError.self) {
            try HTTPClient().send(HTTPClient.Request("GET", url), timeout: .seconds(1))
        }
        #expect(error == TransferError(.configuration, "the URL must begin with http:// or https://"))
    }

    @Test func aLibraryWithoutMailIsNamed() throws {
        let handle = try CurlHandle()
        #expect(handle.supports("smtp") && !handle.supports("smt"))
        #expect(SMTPClient.unsupported(on: .dnf).description.contains("dnf swap libcurl-minimal libcurl"))
    }
}
