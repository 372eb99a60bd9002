/// Why a `StoredFile` cannot be read or written. Its description is a whole sentence; the owner adds what is lost.
package enum StoredFileError: Error, Equatable, CustomStringConvertible {
    /// The file is left as it is, also by a save.
    case newer(path: String, format: Int, known: Int)
    case damaged(path: String, isSetAside: Bool)
    /// The system refused; `isKeptUntilReboot` if the runtime copy has what was to be saved.
    case unavailable(String, isKeptUntilReboot: Bool = false)

    package var description: String {
        switch self {
        case .newer(let path, let format, let known):
            "\(path) was written by a newer version (format \(format), this one knows \(known)) and is left as it is: "
                + "install that version again, or move the file away."
        case .damaged(let path, isSetAside: true): "\(path) cannot be read and was renamed to \(path).damaged."
        case .damaged(let path, isSetAside: false): "\(path) is truncated or damaged."
        case .unavailable(let cause, _): cause
        }
    }

    package var isNewer: Bool { if case .newer = self { true } else { false } }
    package var isKeptUntilReboot: Bool { if case .unavailable(_, true) = self { true } else { false } }
}
