package import FoundationEssentials

/// The query with which the monitor's report also waits for a change of the status.
package struct StatusWait: Sendable {
    /// Shorter than the silence after which a client takes the daemon for hung.
    package static let signOfLife: Duration = .seconds(7)
    /// Shorter than the time after which the daemon misses the monitor.
    package static let longest: Int = 21

    /// The revision that the last wait ended with.
    package let known: UInt32?
    package let seconds: Int

    package init(known: UInt32?, seconds: Int) {
        (self.known, self.seconds) = (known, min(max(seconds, 0), Self.longest))
    }

    package init?(_ query: [URLQueryItem]) {
        func value(_ name: String) -> String { query.first { $0.name == name }?.value ?? "" }
        guard let seconds: Int = Int(value("wait")) else { return nil }
        self.init(known: UInt32(value("while")), seconds: seconds)
    }

    package var query: String { "wait=\(seconds)" + (known.map { "&while=\($0)" } ?? "") }
}
