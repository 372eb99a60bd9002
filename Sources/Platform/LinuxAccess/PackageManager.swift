/// The host's package manager, for remedies that name a command.
package enum PackageManager: Sendable {
    case apt, dnf, zypper

    package static let host: PackageManager = PackageManager { FileName.exists($0) }

    /// Debian also packages dnf and zypper, so its own marker comes first.
    package init(exists: (String) -> Bool) {
        self = exists("/etc/debian_version") ? .apt : exists("/usr/bin/zypper") ? .zypper : .dnf
    }

    /// - Parameter name: the package's name in Debian.
    package func install(_ name: String) -> String {
        switch self {
        case .apt: "apt-get install \(name)"
        case .dnf: "dnf install \(Self.names[name]?.dnf ?? name)"
        case .zypper: "zypper install \(Self.names[name]?.zypper ?? name)"
        }
    }

    /// Installs Forewarn's packages from the current directory.
    package var installForewarn: String {
        self == .apt ? "apt install ./forewarn_*.deb ./forewarn-fence_*.deb" : install("./forewarn-*.rpm")
    }

    /// Runs the installation scripts of Forewarn's package again.
    package var reconfigureForewarn: String {
        switch self {
        case .apt: "dpkg-reconfigure forewarn"
        case .dnf: "dnf reinstall ./forewarn-*.rpm"
        case .zypper: "zypper install --force ./forewarn-*.rpm"
        }
    }

    private static let names: [String: (dnf: String, zypper: String)] = [
        "libsensors5": ("lm_sensors-libs", "libsensors4"), "libcurl4": ("libcurl", "libcurl4"),
        "libarchive13": ("libarchive", "libarchive13"),
    ]
}
