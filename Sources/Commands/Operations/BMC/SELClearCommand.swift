internal import LinuxAccess
internal import PowerControl

/// `forewarn bmc clear-sel`.
package struct SELClearCommand {
    package enum Route {
        case inBand(device: String)
        case lan(BMCChoice)
    }

    private let route: Route
    private let path: String
    private let settleSeconds: Int

    /// - Parameter archive: nil for a new file in /var/log.
    package init(_ route: Route, archive: String?, settleSeconds: Int) {
        let node: String = if case .lan(let choice) = route { choice.node } else { "local" }
        let name: String = String(node.map { $0.isLetter || $0.isNumber ? $0 : "-" })
        self.route = route
        self.settleSeconds = settleSeconds
        path = archive ?? "/var/log/forewarn-sel-\(name)-\(Int(WallClock.now())).raw"
    }

    package func run(print: (String) -> Void) throws {
        let archive: SELArchive = try SELArchive(path: path)
        let log: SELConnection =
            switch route {
            case .inBand(let device): try SELConnection(devicePath: device)
            case .lan(let choice): try SELConnection(choice.resolve().device)
            }
        print("Reading \(try log.summary().entries) SEL entries, then waiting \(settleSeconds) s for the probe.")
        var clearing: SELClearing = SELClearing(log: log, archive: archive, settleSeconds: settleSeconds)
        let result: Result<SELClearing.Result, any Error> = Result { try clearing.run() }
        if FileName.exists(path) {
            print("Archived \(clearing.archive.count) entries in \(path); ipmitool sel readraw shows them.")
        }
        switch try result.get() {
        case .cleared: print("Cleared the SEL.")
        case .deleted:
            print("Events kept arriving, so only archived entries were deleted; \(try log.summary().entries) remain.")
        }
    }
}
