internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// What `forewarn check-host` has found about the guests on one node. It holds digests, never the content of a file.
package struct GuestChecks: Equatable, Sendable {
    /// crm_mon does not list a name that begins with "#".
    package static let attribute: String = "#forewarn-guest-checks"
    /// Each new value of this attribute has its node run the check.
    package static let request: String = "#forewarn-check-request"
    /// Of the constraints that keep a guest off a node whose definition names old disks.
    package static let outdatedPrefix: String = "forewarn-outdated-"
    /// In place of the digest of a file that does not exist.
    package static let missing: String = "-"
    /// Keeps the value below the kernel's limit for an argument. Further faults are published without their cause.
    private static let causeLimit: Int = 50

    package enum Section: String, CaseIterable, Sendable {
        case disks, networks
        case machine = "machine type or firmware"
        case size = "memory or processors"
        case other = "other settings"
    }

    package struct Entry: Equatable, Sendable {
        /// A digest of each `Section` of the definition; empty if that cannot be read.
        package var sections: [String] = []
        /// Digests of the UEFI variables and the TPM state.
        package var state: [String] = []
        /// Why the guest would not be recovered correctly; empty if it would.
        package var cause: String = ""
        /// The running guest writes to other disks than its definition names.
        package var hasUnsavedDisks: Bool = false

        package init() {}
    }

    /// By resource id.
    package var entries: [String: Entry] = [:]

    package init() {}

    package init(of node: String, in cib: CIBReading) {
        for word in (cib.transientAttributes(of: node)[Self.attribute] ?? "").split(separator: " ") {
            let fields: [Substring] = word.split(separator: ":", omittingEmptySubsequences: false)
            guard fields.count >= 4, PlainWord.holds(String(fields[0]), limit: 255) else { continue }
            var entry: Entry = Entry()
            entry.sections = fields[1].split(separator: ".").map(String.init)
            entry.state = fields[2].split(separator: ".").map(String.init)
            entry.cause = Printable.clean(Data(base64Encoded: String(fields[3])) ?? Data(), limit: 400)
            entry.hasUnsavedDisks = fields.last == "unsaved"
            entries[String(fields[0])] = entry
        }
    }

    /// The attribute's value.
    package var text: String {
        let explained: Set<String> = Set(
            entries.filter { !$0.value.cause.isEmpty }.keys.sorted().prefix(Self.causeLimit))
        return entries.map { id, entry in
            let cause: String = explained.contains(id) ? Printable.clean(entry.cause, limit: 400) : ""
            return [
                id, entry.sections.joined(separator: "."), entry.state.joined(separator: "."),
                Data(cause.utf8).base64EncodedString(),
            ].joined(separator: ":") + (entry.hasUnsavedDisks ? ":unsaved" : "")
        }.sorted().joined(separator: " ")
    }

    /// - Parameter checks: by node.
    static func disagreements(of id: String, among checks: [String: GuestChecks]) -> Check? {
        let files: [(key: String, value: [String])] = checks.compactMapValues { $0.entries[id]?.sections }
            .filter { $0.value.count == Section.allCases.count }.sorted { $0.key < $1.key }
        guard let first = files.first, let other = files.first(where: { $0.value != first.value }) else { return nil }
        let sections: [String] = Section.allCases.enumerated().filter {
            first.value[$0.offset] != other.value[$0.offset]
        }
        .map(\.element.rawValue)
        return Check(
            .guestDefinition, subject: id, affects: .crashRecovery,
            "the definitions of \(id) on \(first.key) and \(other.key) differ in \(sections.listed)",
            remedy:
                "Run forewarn protect vm with the guest's name on its node. For a guest that you configured yourself, copy the right file, and run forewarn check-host on each node."
        )
    }
}
