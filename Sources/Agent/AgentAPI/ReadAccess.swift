/// Who may query the daemon besides root and the administrators, on its read-only socket and on the monitor's port.
package enum ReadAccess {
    package static let group: String = "forewarn-read"
}
