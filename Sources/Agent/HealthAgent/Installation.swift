internal import LinuxAccess

/// Whether what the package has put on this node is whole and of one version.
package struct Installation: Sendable {
    /// The package's preinst makes it before an upgrade, and its postinst takes it away: it outlives a loss of power in between.
    package static let upgradeMark = "/var/lib/forewarn.upgrading"
    /// Without it systemd does not start the actuator, which so cannot say it.
    static let clusterGroup = "haclient"

    /// Those whose services are installed beside the daemon, as its unit names them.
    static var senses: Set<String> {
        Set((Environment.value("FOREWARN_SENSES") ?? "").split(separator: ",").map(String.init))
    }

    private let program: String
    private let mark: String
    private let missingGroup: String?

    /// - Parameters:
    ///   - program: the kernel's link to the program that runs.
    ///   - missingGroup: one that is needed, and did not exist at the start.
    package init(program: String, mark: String = upgradeMark, missingGroup: String? = nil) {
        self.program = program
        self.mark = mark
        self.missingGroup = missingGroup
    }

    /// What is wrong now, and until when: two halves of a sentence. Costs two system calls.
    var flaw: (what: String, until: String)? {
        if FileName.exists(mark) {
            guard PackageManager.host == .apt else {
                return (
                    "Incomplete upgrade: rpm has not finished with the package forewarn",
                    "the package is installed again (\(PackageManager.host.installForewarn) or, if that does nothing, "
                        + "\(PackageManager.host.reconfigureForewarn))"
                )
            }
            // dpkg(1) configures nothing that it has not unpacked to the end.
            return (
                "Incomplete upgrade: dpkg has not finished with the package forewarn",
                "the package is installed again or, if it was unpacked, dpkg --configure --pending"
            )
        }
        // proc(5), /proc/pid/exe: so the kernel marks a program whose name was taken away.
        if KernelFile.linkTarget(program)?.hasSuffix(" (deleted)") == true {
            return (
                "Incomplete upgrade: forewarnd was replaced on the disk, and the old one still runs",
                "systemctl restart 'forewarn*'"
            )
        }
        return missingGroup.map {
            (
                "The group \($0) does not exist",
                "it is created and forewarnd is restarted (\(PackageManager.host.reconfigureForewarn))"
            )
        }
    }
}
