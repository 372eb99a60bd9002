import LinuxAccess
import Testing

struct PackageManagerTests {
    @Test(arguments: [
        (["/etc/debian_version", "/usr/bin/dnf", "/usr/bin/zypper"], "apt-get install libsensors5"),
        (["/usr/bin/dnf"], "dnf install lm_sensors-libs"), (["/usr/bin/zypper"], "zypper install libsensors4"),
    ])
    func aRemedyNamesTheHostsCommandAndPackage(files: [String], command: String) {
        #expect(PackageManager(exists: files.contains).install("libsensors5") == command)
    }
}
