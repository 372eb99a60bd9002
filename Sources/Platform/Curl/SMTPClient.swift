internal import CCurl
package import LinuxAccess

/// Submits mail to one SMTP server. Blocking, and bounded in time.
package struct SMTPClient {
    /// CURLOPT_MAIL_RCPT_ALLOWFAILS, which is spelled differently before libcurl 8.2.
    private static let allowFailedRecipients: CURLoption = CURLoption(rawValue: 290)

    private let url: String
    private let trust: TLSTrust
    /// With `smtp://`: fail unless STARTTLS succeeds. If false, it is not attempted.
    package var requiresTLS: Bool = true
    /// If false, one accepted recipient is a success.
    package var requiresEveryRecipient: Bool = true
    package var credentials: (username: String, password: Secret)?

    package init(url: String, trust: TLSTrust) {
        self.url = url
        self.trust = trust
    }

    /// - Parameter message: headers and body, with CRLF line ends.
    package func send(_ message: [UInt8], from: String, to: [String], timeout: Duration) throws(TransferError) {
        let handle: CurlHandle = try CurlHandle()
        handle.begin(url: url, protocols: "smtp,smtps", trust: trust, timeout: timeout)
        // 3 is CURLUSESSL_ALL, an enumerator or a macro depending on the version.
        handle.set(CURLOPT_USE_SSL, requiresTLS ? 3 : 0)
        handle.set(CURLOPT_MAIL_FROM, "<\(from)>")
        handle.set(CURLOPT_MAIL_RCPT, to.map { "<\($0)>" })
        handle.set(Self.allowFailedRecipients, requiresEveryRecipient ? 0 : 1)
        if let credentials {
            handle.set(CURLOPT_USERNAME, credentials.username)
            handle.set(CURLOPT_PASSWORD, credentials.password)
        }
        handle.set(CURLOPT_UPLOAD, 1)
        _ = try handle.perform(upload: message, limit: 65536)
    }
}
