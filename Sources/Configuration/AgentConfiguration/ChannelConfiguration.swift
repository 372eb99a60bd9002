extension Configuration {
    /// One `[[channel]]`: where notifications go. It has the keys that its kind requires, and none that the kind ignores.
    package struct Channel: Equatable, Sendable {
        package enum Kind: String, Sendable, CaseIterable {
            case mail, webhook, slack, teams, ntfy, alertmanager, hook, heartbeat

            package var schemes: [String] { self == .mail ? ["smtp", "smtps"] : ["http", "https"] }
        }

        package enum Threshold: String, Sendable, CaseIterable {
            case advisory, warning, critical
        }

        package var kind: Kind
        package var name: String
        package var minimumSeverity: Threshold
        package var url: String?
        package var urlFile: String?
        package var from: String?
        package var to: [String]
        package var username: String?
        package var passwordFile: String?
        package var tokenFile: String?
        package var caFile: String?
        package var allowsPlaintext: Bool
        package var proxy: String?
        package var command: String?
    }
}

extension Configuration.Channel {
    private static let limit: Int = 16

    static func read(_ value: ConfigurationValue?, reportingTo reader: inout ConfigurationReader) -> [Self] {
        guard let value else { return [] }
        let section: String = ChannelKeys.section
        let form: String = "Begin each channel with [[channel]], in double brackets, and write its keys below."
        guard case .list(let items) = value else {
            reader.report([section], form)
            return []
        }
        guard items.count <= limit else {
            reader.report([section], "There are more than \(limit) channels: remove some.")
            return []
        }
        var names: Set<String> = []
        return items.enumerated().compactMap { index, item in
            guard case .table(let table) = item else {
                reader.report([section], form)
                return nil
            }
            return reader.table(table, at: index, of: section, keys: ChannelKeys.all.map(\.name)) { reader in
                let channel: Self = Self(&reader)
                channel.check(given: Set(table.keys), &reader)
                reader.require(
                    names.insert(channel.name).inserted, [ChannelKeys.name.path, ChannelKeys.kind.path],
                    "Two channels are named \"\(channel.name)\": give each its own `name`.")
                return channel
            }
        }
    }

    private init(_ reader: inout ConfigurationReader) {
        kind = reader.value(ChannelKeys.kind)
        name = reader.value(ChannelKeys.name) ?? kind.rawValue
        minimumSeverity = reader.value(ChannelKeys.minimumSeverity)
        url = reader.value(ChannelKeys.url)
        urlFile = reader.value(ChannelKeys.urlFile)
        from = reader.value(ChannelKeys.from)
        to = reader.value(ChannelKeys.to)
        username = reader.value(ChannelKeys.username)
        passwordFile = reader.value(ChannelKeys.passwordFile)
        tokenFile = reader.value(ChannelKeys.tokenFile)
        caFile = reader.value(ChannelKeys.caFile)
        allowsPlaintext = reader.value(ChannelKeys.allowPlaintext)
        proxy = reader.value(ChannelKeys.proxy)
        command = reader.value(ChannelKeys.command)
    }

    private func check(given: Set<String>, _ reader: inout ConfigurationReader) {
        func require(_ holds: Bool, _ key: String, _ message: String) {
            reader.require(holds, [[ChannelKeys.section, key], ChannelKeys.kind.path], message)
        }
        let subject: String = "A channel of type \"\(kind.rawValue)\""
        var used: [String] = ["url", "username", "password_file", "ca_file", "allow_plaintext"]
        switch kind {
        case .hook:
            used = ["command"]
            require(command != nil, "command", "\(subject) needs a `command`.")
        case .mail:
            used += ["from", "to"]
            require(url != nil, "url", "\(subject) needs a `url`, such as \"smtp://localhost\".")
            require(from != nil, "from", "\(subject) needs a `from` address.")
            require(!to.isEmpty, "to", "\(subject) needs at least one address in `to`.")
        case .webhook, .slack, .teams, .ntfy, .alertmanager, .heartbeat:
            used += ["url_file", "token_file", "proxy"]
            require(
                given.contains("url") != given.contains("url_file"), "url",
                "\(subject) needs either `url` or `url_file`.")
            require(username == nil || tokenFile == nil, "token_file", "Set `username` or `token_file`, not both.")
        }
        used += ["type", "name"] + (kind == .heartbeat ? [] : ["min_severity"])
        for key in ChannelKeys.all.map(\.name) where given.contains(key) {
            require(used.contains(key), key, "\(subject) does not use `\(key)`: remove it, or change `type`.")
        }
        require(
            given.contains("username") == given.contains("password_file"), "username",
            "`username` and `password_file` must be set together.")
        if kind != .hook, let endpoint: Endpoint = url.flatMap(Endpoint.init), let problem = problem(with: endpoint) {
            require(false, "url", problem)
        }
    }

    /// Why this channel must not use the URL; nil if it may. A URL from `url_file` is checked when it is read.
    package func problem(with endpoint: Endpoint) -> String? {
        guard kind.schemes.contains(endpoint.scheme) else {
            return "The URL must begin with \(kind.schemes.map { "\($0)://" }.joined(separator: " or "))."
        }
        if endpoint.scheme == "http", !endpoint.isLoopback, !allowsPlaintext, passwordFile != nil || tokenFile != nil {
            return "http:// would send the credentials unencrypted: use https://, or set allow_plaintext = true."
        }
        if kind == .ntfy, endpoint.path.count < 2 { return "The URL must end with the ntfy topic." }
        return nil
    }
}

enum ChannelKeys {
    static let section: String = "channel"

    static let kind: Key<Configuration.Channel.Kind> = .choice(section, "type", .webhook, "Protocol and format.")
    static let name: Key<String?> = .optionalText(section, "name", absent: "its type", .name, "Must be unique.")
    static let minimumSeverity: Key<Configuration.Channel.Threshold> = .choice(
        section, "min_severity", .warning, "Lowest severity sent.")
    static let url: Key<String?> = .optionalText(section, "url", absent: "none", .url, "The receiver.")
    static let urlFile: Key<String?> = file("url_file", "Holds a secret HTTP URL, instead of `url`.")
    static let from: Key<String?> = .optionalText(section, "from", absent: "none", .mailAddress, "Mail sender.")
    static let to: Key<[String]> = .names(section, "to", [], .mailAddress, "Mail recipients.")
    static let username: Key<String?> = .optionalText(
        section, "username", absent: "none", .name, "SMTP or HTTP Basic login.")
    static let passwordFile: Key<String?> = file("password_file", "Holds its password.")
    static let tokenFile: Key<String?> = file("token_file", "Holds an HTTP bearer token.")
    static let caFile: Key<String?> = file("ca_file", "PEM certificate of a private CA.")
    static let allowPlaintext: Key<Bool> = .boolean(
        section, "allow_plaintext", false, "Use `smtp://` without STARTTLS, or credentials with `http://`.")
    static let proxy: Key<String?> = .optionalText(section, "proxy", absent: "none", .url, "HTTP proxy.")
    static let command: Key<String?> = file("command", "The hook's executable.")

    static let all: [KeyDescription] = [
        kind.description, name.description, minimumSeverity.description, url.description, urlFile.description,
        from.description, to.description, username.description, passwordFile.description, tokenFile.description,
        caFile.description, allowPlaintext.description, proxy.description, command.description,
    ]

    private static func file(_ name: String, _ meaning: String) -> Key<String?> {
        .optionalText(section, name, absent: "none", .absolutePath, meaning)
    }
}
