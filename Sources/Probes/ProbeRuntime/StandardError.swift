internal import LinuxAccess

/// Lines for the service's log.
package enum StandardError {
    package static func log(_ message: String) { ResultLine.complain("forewarn-probe: \(message)") }
}
