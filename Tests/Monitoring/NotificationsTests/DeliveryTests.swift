import AgentAPI
import AgentConfiguration
import FoundationEssentials
import Glibc
import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import Notifications

/// lab/app/receiver.py on loopback: real SMTP and HTTP servers, with and without TLS.
private struct Receiver {
    let directory = "/tmp/forewarn-notify-\(UUID().uuidString)"
    var ports: [String: Int] = [:]

    static func with(_ body: (Receiver) async throws -> Void) async throws {
        var receiver = Receiver()
        let directory = receiver.directory
        try PrivateFile.makeDirectory(directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let script = "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/") + "/lab/app/receiver.py"
        async let _ = ChildProcess.serve("/usr/bin/python3", [script, directory])
        for _ in 0..<1200 where receiver.ports.isEmpty {
            try await Task.sleep(for: .milliseconds(50))
            receiver.ports = (try? APIClient.decode([String: Int].self, TextFile.read("\(directory)/ports"))) ?? [:]
        }
        try #require(!receiver.ports.isEmpty, "lab/app/receiver.py did not start: install python3-aiosmtpd and openssl")
        try await body(receiver)
    }

    var received: [[String: String]] {
        ((try? TextFile.read("\(directory)/received")) ?? []).split(separator: 0x0A)
            .compactMap { try? APIClient.decode([String: String].self, Array($0)) }
    }

    var authority: String { "ca_file = '\(directory)/ca.pem'" }

    func url(_ server: String) -> String {
        "\(server == "starttls" ? "smtp" : server)://127.0.0.1:\(ports[server] ?? 0)"
    }

    func file(_ content: String, mode: Int = 0o600) throws -> String {
        let path = "\(directory)/\(UUID().uuidString)"
        try PrivateFile.replace(path, with: Array(content.utf8))
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: path)
        ScriptFile.waitUntilRunnable(path)
        return path
    }
}

@Suite struct DeliveryTests {
    private static func message(_ kind: Notice.Kind = .finding) -> Message {
        let name = "Lüfter \"1\"\r\nBcc: x@y\r\n.\r\n<!channel> & $(echo x) \u{1B}[2J"
        return Message(
            [Notice(kind, key: name, .critical, node: "a", summary: name, evidence: [name], at: 0)], sender: "a",
            dropped: 0)
    }

    private let message = Self.message()

    /// The error, or "ok".
    private func send(_ keys: String..., kind: Notice.Kind = .finding) async throws -> String {
        let configuration = try Configuration.parse("[[channel]]\n" + keys.joined(separator: "\n"), file: "test")
        return await Sender(configuration.channels[0]).send(Self.message(kind))?.description ?? "ok"
    }

    @Test func mailArrivesUnchangedAndOnlyOverVerifiedTLS() async throws {
        try await Receiver.with { receiver throws in
            func mail(_ server: String) -> String {
                "type = 'mail'\nurl = '\(receiver.url(server))'\nfrom = 'f@a.example'\nto = ['gone@a.example', 'ops@a.example']"
            }
            let login = "username = 'u'\npassword_file = '\(try receiver.file("pass word\n"))'"
            #expect(try await send(mail("smtps")).contains("set ca_file"))
            #expect(try await send(mail("smtp"), receiver.authority, login).contains("STARTTLS"))
            #expect(try await send(mail("smtp"), kind: .test).contains("550"))
            #expect(receiver.received.map { $0["recipients"] } == ["ops@a.example"], "the others get the test")
            let partial = "gone@a.example was refused: 550 No such user"
            #expect(try await send(mail("smtp")) == partial)
            #expect(try await send(mail("smtps"), receiver.authority) == partial)
            #expect(try await send(mail("starttls"), receiver.authority, login) == partial)
            // A local relay that insists on STARTTLS needs no ca_file.
            #expect(try await send(mail("starttls")) == partial)
            #expect(try await send(mail("smtp").replacing("f@", with: "denied@")).hasSuffix("554 SendAsDenied"))
            #expect(receiver.received.map { $0["login"] } == ["", "", "", "u:pass word", ""])
            for mail in receiver.received.dropFirst() {
                #expect(mail["subject"] == message.title && mail["bcc"] == nil && mail["recipients"] == "ops@a.example")
                #expect(mail["body"]?.replacing("\r\n", with: "\n") == message.text + "\n")
            }
        }
    }

    @Test func aDeferredRecipientAloneGetsTheMailAgain() async throws {
        try await Receiver.with { receiver throws in
            var stage = try Stage(
                "[monitor]\nstate_directory = '\(receiver.directory)'\n[[channel]]\ntype = 'mail'\nurl = '\(receiver.url("smtp"))'\n"
                    + "from = 'f@a.example'\nto = ['later@a.example', 'ops@a.example']")
            for severity in [Finding.Severity.degraded, .degraded, .degraded, .failing] {
                stage.find(severity)
                let restarted = Notifier(stage.configuration) { _ in }
                await restarted.handle(stage.poll, at: stage.now)
                await restarted.flush(within: .seconds(60), at: stage.now)
            }
            #expect(
                receiver.received.map { $0["recipients"] } == [
                    "ops@a.example", "later@a.example", "later@a.example ops@a.example",
                ])
        }
    }

    @Test func theReceiversClockAndRetryAfterCount() async throws {
        try await Receiver.with { receiver throws in
            let earliest = Notice.timestamp(Moment.now.wall + 900 + 580)
            #expect(
                try await send("type = 'alertmanager'", "url = '\(receiver.url("http"))/ahead'", kind: .test) == "ok")
            #expect(
                try JSONValue(Array((receiver.received.last?["body"] ?? "").utf8)).array.first?["endsAt"]?.string ?? ""
                    > earliest)
            var stage = try Stage(
                "[monitor]\nstate_directory = '\(receiver.directory)'\n[[channel]]\nurl = '\(receiver.url("http"))/status/429'"
            )
            stage.find(.failing)
            let notifier = Notifier(stage.configuration) { _ in }
            var attempts: [Int64] = []
            for second in stride(from: Int64(0), through: 100, by: 10) {
                stage.seconds = second
                for delivery in await notifier.handle(stage.poll, at: stage.now) {
                    await delivery.value
                    attempts.append(second)
                }
            }
            #expect(attempts == [10, 70])
        }
    }

    @Test func eachHTTPFormatKeepsTextAsText() async throws {
        struct Body: Decodable {
            let text: String
            let notifications: [Notice]?
        }
        try await Receiver.with { receiver throws in
            func body() throws -> Body {
                try APIClient.decode(Body.self, Array((receiver.received.last?["body"] ?? "").utf8))
            }
            let url = "url_file = '\(try receiver.file("\u{FEFF}\(receiver.url("https"))/topic \n"))'"
            #expect(try await send(url).contains("set ca_file"))
            #expect(receiver.received == [])
            #expect(try await send(url, receiver.authority, "token_file = '\(receiver.file("abc"))'") == "ok")
            #expect(try body().notifications == message.notifications)
            #expect(receiver.received.last?["authorization"] == "Bearer abc")
            #expect(try await send(url, receiver.authority, "type = 'slack'") == "ok")
            #expect(try body().text.contains("&lt;!channel&gt; &amp;"))
            #expect(try await send(url, receiver.authority, "type = 'teams'") == "ok")
            let card = try JSONValue(Array((receiver.received.last?["body"] ?? "").utf8))["attachments"]?.array.first?[
                "content"]
            #expect(card?["type"]?.string == "AdaptiveCard")
            #expect(
                card?["body"]?.array.first?["inlines"]?.array.first?["text"]?.string
                    == message.notifications[0].headline)
            #expect(try await send(url, receiver.authority, "type = 'ntfy'") == "ok")
            #expect(
                ["path", "priority", "body", "bcc"].map { receiver.received.last?[$0] } == [
                    "/topic", "high", message.text, nil,
                ])
            let plain = receiver.url("http")
            #expect(try await send("url = '\(plain)/x'", "proxy = '\(plain)'") == "ok")
            #expect(receiver.received.last?["path"] == "\(plain)/x")
            for status in [302, 401, 404, 503] {
                #expect(
                    try await send("url = '\(plain)/status/\(status)'").hasPrefix("\(plain) answered HTTP \(status)"))
            }
            #expect(try await send("url_file = '\(receiver.file(plain, mode: 0o644))'").contains("chmod 600"))
        }
    }

    @Test(.enabled(if: ForeignSocket.ownUser == 0, "a hook must belong to root"))
    func aHookGetsTheMessageInItsEnvironment() async throws {
        try await Receiver.with { receiver throws in
            func hook(_ script: String, mode: Int = 0o755) async throws -> String {
                try await send("type = 'hook'", "command = '\(receiver.file("#!/bin/sh\n\(script)\n", mode: mode))'")
            }
            #expect(try await hook("printf %s \"$FOREWARN_TEXT\" >\(receiver.directory)/out") == "ok")
            #expect(try TextFile.read("\(receiver.directory)/out") == Array(message.text.utf8))
            #expect(try await hook("echo no modem >&2; exit 3").hasSuffix("exited with 3: no modem"))
            #expect(try await hook("true", mode: 0o777).contains("others may write"))
        }
    }

    @Test func aStalledDiskDelaysNoDelivery() async throws {
        try await Receiver.with { receiver throws in
            // Opening a FIFO blocks until it has a reader.
            let stall = "\(receiver.directory)/notifications.json.new"
            try #require(mkfifo(stall, 0o600) == 0)
            var stage = try Stage(
                "[monitor]\nstate_directory = '\(receiver.directory)'\n[[channel]]\nurl = '\(receiver.url("http"))'")
            stage.find(.failing)
            let notifier = Notifier(stage.configuration) { _ in }
            await notifier.handle(stage.poll, at: stage.now)
            stage.seconds += 10
            for delivery in await notifier.handle(stage.poll, at: stage.now) { await delivery.value }
            #expect(receiver.received.count == 1)
            let reader = open(stall, O_RDWR | O_CLOEXEC)
            await notifier.flush(within: .seconds(60), at: stage.now)
            close(reader)
        }
    }

    @Test func theQueueSurvivesARestartAndABadDiskStopsNoDelivery() async throws {
        try await Receiver.with { receiver throws in
            func start(path: String, directory: String, isFailing: Bool) async throws {
                var stage = try Stage(
                    "[monitor]\nstate_directory = '\(directory)'\n[[channel]]\nurl = '\(receiver.url("http"))\(path)'")
                if isFailing { stage.find(.failing) } else { stage.isDaemonUp = false }
                let notifier = Notifier(stage.configuration) { _ in }
                await notifier.handle(stage.poll, at: stage.now)
                await notifier.flush(within: .seconds(60), at: stage.now)
            }
            try await start(path: "/status/503", directory: receiver.directory, isFailing: true)
            try await start(path: "/queued", directory: receiver.directory, isFailing: false)
            try await start(path: "/duplicate", directory: receiver.directory, isFailing: true)
            try PrivateFile.replace("\(receiver.directory)/notifications.json", with: [0x7B])
            try await start(path: "/damaged", directory: receiver.directory, isFailing: true)
            #expect(try TextFile.read("\(receiver.directory)/notifications.json.damaged") == [0x7B])
            try await start(path: "/unwritable", directory: receiver.directory + "/missing", isFailing: true)
            #expect(receiver.received.map { $0["path"] } == ["/status/503", "/queued", "/damaged", "/unwritable"])
            #expect(receiver.received.allSatisfy { $0["body"]?.contains("CPU is failing") == true })
        }
    }
}
