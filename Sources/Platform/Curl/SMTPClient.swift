internal import CCurl
package import LinuxAccess

/// Submits mail to one SMTP server. Blocking, and bounded in time.
package struct SMTPClient {
    package struct Refusal: CustomStringConvertible {
        package let address: String
        let reply: String

        package var isTemporary: Bool { reply.first == "4" }
        package var description: String { "\(address) was refused: \(reply)" }
    }

    /// CURLOPT_MAIL_RCPT_ALLOWFAILS, which is spelled differently before libcurl 8.2.
    private static let allowFailedRecipients: CURLoption = CURLoption(rawValue: 290)

    private let url: String
    private var trust: TLSTrust
    /// With `smtp://`: fail unless STARTTLS succeeds. If false, it is not attempted.
    package var requiresTLS: Bool = true
    /// After a refusal in plain text by a server that offers STARTTLS, try that, without verifying its certificate.
    package var retriesWithTLS: Bool = false
    package var credentials: (username: String, password: Secret)?

    package init(url: String, trust: TLSTrust) {
        self.url = url
        self.trust = trust
    }

    /// Fails if this system's libcurl cannot send mail.
    package static func requireSupport() throws(TransferError) { _ = try open() }

    private static func open() throws(TransferError) -> CurlHandle {
        let handle: CurlHandle = try CurlHandle()
        guard handle.supports("smtp") else { throw unsupported(on: .host) }
        return handle
    }

    static func unsupported(on manager: PackageManager) -> TransferError {
        let remedy: String = manager == .dnf ? "dnf swap libcurl-minimal libcurl" : manager.install("libcurl4")
        return TransferError(
            .configuration,
            "this system's libcurl cannot send mail; run \(remedy), and then systemctl restart forewarn-monitor")
    }

    /// - Parameter message: headers and body, with CRLF line ends.
    /// - Returns: the recipients that were refused while others were accepted.
    package func send(_ message: [UInt8], from: String, to: [String], timeout: Duration) throws(TransferError)
        -> [Refusal]
    {
        let handle: CurlHandle = try Self.open()
        handle.begin(url: url, schemes: ["smtp", "smtps"], trust: trust, timeout: timeout)
        // 3 is CURLUSESSL_ALL, an enumerator or a macro depending on the version.
        handle.set(CURLOPT_USE_SSL, requiresTLS ? 3 : 0)
        handle.set(CURLOPT_MAIL_FROM, "<\(from)>")
        handle.set(CURLOPT_MAIL_RCPT, to.map { "<\($0)>" })
        // One deleted mailbox must not silence the others.
        handle.set(Self.allowFailedRecipients, 1)
        if let credentials {
            handle.set(CURLOPT_USERNAME, credentials.username)
            handle.set(CURLOPT_PASSWORD, credentials.password)
        }
        handle.set(CURLOPT_UPLOAD, 1)
        let dialogue: SMTPDialogue = SMTPDialogue()
        do {
            _ = try handle.perform(upload: message, limit: 65536, dialogue: dialogue)
            return dialogue.refusals
        } catch {
            guard error.kind == .connection, let complaint: String = dialogue.complaint else { throw error }
            guard retriesWithTLS, !requiresTLS, dialogue.offersTLS, url.hasPrefix("smtp:") else {
                throw TransferError(.connection, complaint)
            }
            var encrypted: SMTPClient = self
            (encrypted.requiresTLS, encrypted.trust) = (true, .insecure)
            return try encrypted.send(message, from: from, to: to, timeout: timeout)
        }
    }
}
