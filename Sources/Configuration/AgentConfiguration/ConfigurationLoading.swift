import HealthModel
import LinuxAccess
import Migrations

extension Configuration {
    /// It exists from `forewarn leave` until `rejoin` has succeeded.
    package static let departureRecord: String = "/etc/forewarn/left-cluster"
    /// In bytes; the largest that makes sense has some thousand.
    static let sizeLimit = 1 << 20
    /// Of the file's format. It grows when a key changes its meaning; a key that goes becomes a `RetiredSetting`.
    static let version = 1

    /// Reads and checks a file. The file must belong to root or to the user of this process, and nobody else may be able
    /// to write to it: it names the commands that the actuator runs.
    ///
    /// - Throws: `ConfigurationError` with all problems, in the order of the file.
    package static func load(path: String) throws(ConfigurationError) -> Configuration {
        try parse(try read(path), file: path)
    }

    static func read(_ path: String) throws(ConfigurationError) -> [UInt8] {
        do {
            let bytes: [UInt8] = try TextFile.read(path, limit: sizeLimit, trust: .ownerOnly)
            return TextFile.fromUTF16(bytes) ?? bytes
        } catch {
            throw ConfigurationError(
                file: path, problems: [ConfigurationProblem(position: .start, message: advice(error, path))])
        }
    }

    static func parse(_ bytes: [UInt8], file path: String) throws(ConfigurationError) -> Configuration {
        guard let text = String(validating: bytes, as: UTF8.self) else {
            let before = String(decoding: bytes.prefix(validPrefix(bytes)), as: UTF8.self).unicodeScalars
            let line = before.count { $0 == "\n" } + 1
            let column = before.reversed().prefix { $0 != "\n" }.count + 1
            let problem = ConfigurationProblem(
                position: SourcePosition(line: line, column: column),
                message: "The file is not valid UTF-8 here: save it as UTF-8.")
            throw ConfigurationError(file: path, problems: [problem])
        }
        return try parse(text, file: path)
    }

    /// Checks a text. `file` is for messages only.
    package static func parse(_ text: String, file: String) throws(ConfigurationError) -> Configuration {
        var document: [String: ConfigurationValue]
        let sources: SourceMap
        switch TOMLDocument.parse(text) {
        case .success(let parsed): (document, sources) = (parsed.table, parsed.sources)
        case .failure(let problem): throw ConfigurationError(file: file, problems: [problem])
        }
        // Alone: of a format that is not known, no other key can be called wrong.
        if let message = complaint(aboutVersion: document.removeValue(forKey: "version")) {
            let problem = ConfigurationProblem(position: sources.position(of: ["version"]), message: message)
            throw ConfigurationError(file: file, problems: [problem])
        }
        guard ConfigurationValue.table(document).largestTable <= ConfigurationValue.keyLimit else {
            let message: String =
                "A section has more than \(ConfigurationValue.keyLimit) keys, and no section takes that many. Check that this is Forewarn's configuration."
            throw ConfigurationError(file: file, problems: [ConfigurationProblem(position: .start, message: message)])
        }
        let retirements: [String] = RetiredSetting.all.filter { $0.apply(to: &document) }.map(\.warning)
        let overrides = document.removeValue(forKey: OverrideReader.section)
        let channels = document.removeValue(forKey: ChannelKeys.section)
        var reader = ConfigurationReader(document: document, sources: sources)
        var configuration = Configuration(
            node: Node(
                name: reader.value(NodeKeys.name), standalone: reader.value(NodeKeys.standalone),
                platform: reader.value(NodeKeys.platform)),
            bmc: BMC(&reader), senses: Senses(&reader),
            policy: Policy(&reader),
            cluster: Cluster(&reader), paths: Paths(&reader), access: Access(&reader),
            overrides: OverrideReader.read(overrides, reportingTo: &reader),
            monitor: Monitor(&reader), notify: Notify(&reader), channels: Channel.read(channels, reportingTo: &reader),
            retirements: retirements)
        if configuration.policy.readingTimeToLive < .seconds(45), !reader.isSet(BMCKeys.pollInterval) {
            configuration.bmc.pollInterval = .seconds(10)
        }
        configuration.checkAcrossSections(&reader)
        guard reader.problems.isEmpty else { throw ConfigurationError(file: file, problems: reader.problems) }
        return configuration
    }

    /// For one look by hand: the named file, else the usual one, else the defaults.
    ///
    /// No service reads or acts on defaults that nobody chose, so that this is for a person's single reading only; a file that
    /// was named, or is there and wrong, is an error as ever.
    ///
    /// - Parameter say: takes one sentence if there is no file.
    package static func loadForOneLook(
        named path: String?, usual: String = Configuration.defaultPath, say: (String) -> Void
    ) throws(ConfigurationError) -> Configuration {
        if let path { return try load(path: path) }
        do throws(SystemCallError) {
            _ = try TextFile.read(usual, limit: sizeLimit, trust: .ownerOnly)
        } catch {
            guard error.isNotFound else { return try load(path: usual) }
            say("There is no configuration file \(usual); this one reading uses the defaults.")
            return try defaults()
        }
        return try load(path: usual)
    }

    /// What an empty file means.
    package static func defaults() throws(ConfigurationError) -> Configuration {
        try parse("", file: "the defaults")
    }

    private static func complaint(aboutVersion value: ConfigurationValue?) -> String? {
        switch value {
        case nil, .integer(1...version): nil
        case .integer(let newer) where newer > version:
            "This file is of a newer version (format \(newer), this one knows \(version)): install that version again,"
                + " or put the earlier file back."
        default: "`version` is the number of this file's format: write version = \(version)."
        }
    }

    private static func advice(_ error: SystemCallError, _ path: String) -> String {
        if error.operation == "trust" {
            return
                "The file is writable by users other than root and this service: run chown root \(path) and chmod go-w \(path)"
        }
        if error.isNotFound { return "\(error) Write the file; an empty one means all defaults." }
        if error.isPermissionDenied {
            return "\(error) Each service reads it as a user of its own, and it holds no secret: run chmod 644 \(path)"
        }
        switch error.name {
        case "EISDIR": return "\(path) is a directory: name the configuration file in it."
        case "EINVAL", "ENXIO":
            return "\(path) is a pipe, socket or device, not a regular file: name a file with the configuration."
        case "EFBIG":
            return "\(path) is larger than \(sizeLimit >> 20) MiB, the limit for a configuration: name the right file."
        default: return "\(error) Name another file, or look at the disk that it is on."
        }
    }

    /// How many bytes at the beginning are valid UTF-8.
    private static func validPrefix(_ bytes: [UInt8]) -> Int {
        var decoder = UTF8()
        var iterator = bytes.makeIterator()
        var count = 0
        while case .scalarValue(let scalar) = decoder.decode(&iterator) { count += UTF8.width(scalar) }
        return count
    }
}
