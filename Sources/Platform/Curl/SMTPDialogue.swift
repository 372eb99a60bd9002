internal import LinuxAccess

/// The replies of an SMTP server, of which libcurl's errors keep only the number. Nothing that we send is kept but addresses.
final class SMTPDialogue {
    private(set) var refusals: [SMTPClient.Refusal] = []
    private(set) var offersTLS: Bool = false
    private var recipient: String?
    private var isLoggingIn: Bool = false
    private var lastError: String?

    /// In the server's words; nil if it reported no error.
    var complaint: String? {
        let all: [String] =
            refusals.prefix(3).map(\.description) + (lastError.map { ["the mail server answered \($0)"] } ?? [])
        return all.isEmpty ? nil : all.joined(separator: "; ")
    }

    func sent(_ line: UnsafeRawBufferPointer) {
        let prefix: String.UTF8View = "RCPT TO:<".utf8
        recipient =
            line.starts(with: prefix)
            ? Printable.clean(line.dropFirst(prefix.count).prefix { $0 != UInt8(ascii: ">") }) : nil
        isLoggingIn = line.starts(with: "AUTH ".utf8) || (isLoggingIn && !line.starts(with: "MAIL FROM".utf8))
    }

    func received(_ line: UnsafeRawBufferPointer) {
        var reply: String = Printable.clean(line.prefix { $0 != 0x0D && $0 != 0x0A }, limit: 200)
        if reply.dropFirst(4).uppercased() == "STARTTLS" { offersTLS = true }
        guard reply.first == "4" || reply.first == "5" else { return }
        // A server may quote the login line that it rejects.
        if isLoggingIn { reply = "\(reply.prefix(3)) to the login: check username and password_file" }
        guard let recipient else {
            lastError = lastError ?? reply
            return
        }
        if refusals.last?.address != recipient { refusals.append(SMTPClient.Refusal(address: recipient, reply: reply)) }
    }
}
