internal import Cluster
internal import LinuxAccess

/// A step of the databases guide that a node has not taken.
struct Prerequisite: Equatable {
    /// The setting, program or file; one word.
    let name: String
    /// The consequence and the remedy.
    let text: String
    /// Failover still works.
    let isWarning: Bool
}

/// Collects the prerequisites that are not met.
struct Prerequisites {
    private(set) var unmet: [Prerequisite] = []

    mutating func require(_ holds: Bool, _ name: String, _ text: String, isWarning: Bool = false) {
        if !holds { unmet.append(Prerequisite(name: name, text: text, isWarning: isWarning)) }
    }

    mutating func requireDisabled(_ units: [String], host: any DatabaseHost) async {
        for unit in units {
            let answer: CommandResult = await host.run(["systemctl", "is-enabled", unit], input: nil, deadline: nil)
            require(
                String(decoding: answer.output, as: UTF8.self) != "enabled\n", "systemd-unit",
                "It would start at boot, outside the cluster. Run systemctl disable \(unit).")
        }
    }

    mutating func requirePrograms(
        _ packages: KeyValuePairs<String, String>, for purpose: String, host: any DatabaseHost
    ) {
        for (program, package) in packages {
            require(host.isInstalled(program), program, "\(purpose) needs \(program). Install \(package).")
        }
    }

    /// Whether a list of listening addresses has one beyond loopback.
    static func isReachable(_ addresses: String) -> Bool {
        addresses.split { $0 == "," || $0.isWhitespace }.map { $0.drop { $0 == "-" } }.contains {
            !$0.hasPrefix("127.") && !["localhost", "::1"].contains($0)
        }
    }

    /// Without comments and surrounding space; none for a file that cannot be read.
    static func lines(of path: String) -> [String] {
        String(decoding: (try? TextFile.read(path)) ?? [], as: UTF8.self).split(whereSeparator: \.isNewline).map {
            $0.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }
    }
}
