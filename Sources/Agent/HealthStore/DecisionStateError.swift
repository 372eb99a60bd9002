package import LinuxAccess

/// Why the decision state cannot be read or kept. Whoever gets one decides as if nothing were left of the budget.
package struct DecisionStateError: Error, Equatable, Sendable {
    /// A stable word for the cause.
    package struct Code: RawRepresentable, Hashable, Sendable {
        package let rawValue: String

        package init(rawValue: String) {
            self.rawValue = rawValue
        }

        /// Neither slot holds what was written to it.
        package static let damaged = Code(rawValue: "damaged")
        /// It is gone, although a daemon has run on this node.
        package static let missing = Code(rawValue: "missing")
        /// A newer version of this program wrote it.
        package static let newerVersion = Code(rawValue: "newer-version")
        /// The content is whole and means nothing to this program.
        package static let undecodable = Code(rawValue: "undecodable")
        /// The content does not fit into a slot.
        package static let tooLarge = Code(rawValue: "too-large")
        /// Another process holds the file.
        package static let inUse = Code(rawValue: "in-use")
        /// It holds what the one who wants to save has never read.
        package static let unread = Code(rawValue: "unread")
        /// What has its name is too long, a link, or no regular file. It may hold a whole state, and is left alone.
        package static let foreign = Code(rawValue: "foreign")
        /// The disk or the permissions say no.
        package static let unavailable = Code(rawValue: "unavailable")
    }

    package let code: Code
    package let path: String
    package let underlying: SystemCallError?
    private let detail: String

    init(_ code: Code, path: String, detail: String = "", underlying: SystemCallError? = nil) {
        self.code = code
        self.path = path
        self.detail = detail
        self.underlying = underlying
    }

    package init(missing path: String) {
        self.init(.missing, path: path)
    }

    package init(unanswered path: String) {
        self.init(.unavailable, path: path, detail: ": its disk does not answer")
    }

    init(newer format: Int, path: String) {
        self.init(.newerVersion, path: path, detail: "format \(format), this one knows \(StateSlot.currentVersion)")
    }

    /// For what `FixedFile` throws when the file is opened.
    init(opening path: String, _ error: SystemCallError) {
        // The errors of a file that is being made name it by another path.
        let isForeign = error.subject == path && (error.isNoRegularFile || error.name == "EFBIG")
        self.init(error.isWouldBlock ? .inUse : isForeign ? .foreign : .unavailable, path: path, underlying: error)
    }
}

// MARK: - Text

extension DecisionStateError: CustomStringConvertible {
    package var description: String {
        let file = "The decision state \(path)"
        switch code {
        case .damaged:
            return
                "\(file) is damaged in both of its copies; it is rewritten with the next change, and \(detail). Check the"
                + " disk."
        case .newerVersion:
            return
                "\(file) was written by a newer version (\(detail)): install that version again, or move the file away"
                + " to start afresh."
        case .undecodable:
            return
                "\(file) holds something that this version does not understand, so it is rewritten with the next change"
                + " (\(detail))."
        case .foreign:
            return
                "\(file) is not a regular file of \(2 * StateSlot.size) bytes: put the file back as it was, or move away"
                + " what is there to start afresh."
        case .missing: return "\(file) is missing, although the journal beside it shows an earlier run."
        case .tooLarge: return "\(file) has room for \(StateSlot.capacity) bytes, not for \(detail)."
        case .unread: return "\(file) can be read again, and is left as it is: run systemctl restart forewarnd."
        case .inUse: return "\(file) is held by another process: is a second agent running?"
        default: return underlying.map { "\(file) is not available. \($0)" } ?? "\(file) is not available\(detail)."
        }
    }
}
