internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// `forewarn rejoin --before-pacemaker`. PAF can neither demote nor stop a crashed copy, so Pacemaker would fence its node
/// as soon as it joins. After crash recovery, PAF starts that copy as a standby.
package enum CrashRecovery {
    private static let savedCIB: String = "/var/lib/pacemaker/cib/cib.xml"

    /// - Returns: the exit code.
    package static func run() async -> Int32 {
        let console: Console = Console()
        do {
            try LocalNode.requireRoot(for: "rejoin")
            guard FileName.exists(savedCIB) else { return 0 }
            let cib: CIBReading = try CIBReading(XMLTree(parsing: TextFile.read(savedCIB, limit: XMLTree.sizeLimit)))
            for layout in PostgresLayout.all(in: cib) where layout.isInstalled {
                let instance: PostgresCopy = PostgresCopy(layout)
                guard await instance.defeatsPAF() else { continue }
                console.say("\(instance.id) was not shut down. Running crash recovery, without accepting connections.")
                try await instance.shutDownCleanly()
            }
            return 0
        } catch {
            console.say("\(error)", label: "forewarn: ")
            return 1
        }
    }
}
