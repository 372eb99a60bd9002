internal import AgentAPI

/// Finds a time of day in the journal. A clock that was set back shows one time more than once: of those passes the one counts
/// whose last entry comes nearest to it, so that a clock which began at 1970 for a moment hides nothing.
struct JournalSearch: Sendable {
    /// Seconds since 1970.
    private let at: Double
    /// The earliest time of any entry; nil of an empty journal.
    private(set) var begins: Double?
    /// After all entries so far, whatever their time.
    private var running: JournalPast
    private var nearest: JournalPast?
    /// The nearest of those that ended before the time, with a clock that lost its date.
    private var setBack: JournalPast?
    /// How often the clock went past the time.
    private var passes = 0
    /// The last entry was not after the time.
    private var isBefore = false
    /// The entries that come now are those after `nearest`.
    private var isAfterNearest = false

    /// Seconds: a clock that goes back by more has lost its date. By less it was corrected, and the later pass is the true one.
    private static let loss = 30.0 * 86_400

    init(at: Double) {
        self.at = at
        running = JournalPast(at: at)
    }

    mutating func take(_ entry: JournalDocument) {
        begins = min(begins ?? entry.wallTime, entry.wallTime)
        if entry.wallTime <= at {
            if isBefore, let last = running.lastTime, entry.wallTime < last - Self.loss {
                // Nothing tells how far the clock had come when it was set back.
                if running.isNearer(than: setBack) { setBack = running }
            }
            (isBefore, isAfterNearest) = (true, false)
        } else {
            pass()
            if isAfterNearest { nearest?.follow(entry) }
        }
        running.take(entry)
    }

    /// - Parameter begins: of the whole journal.
    func document(node: String, begins: Double) -> PastDocument {
        var ended = self
        ended.pass()
        let earlier = setBack.flatMap { $0.isNearer(than: ended.nearest) ? $0 : nil }
        var document = (earlier ?? ended.nearest ?? JournalPast(at: at)).document(node: node, begins: begins)
        if ended.passes > 1 || earlier != nil { document.isAmbiguous = true }
        return document
    }

    private mutating func pass() {
        guard isBefore else { return }
        isBefore = false
        passes += 1
        isAfterNearest = running.isNearer(than: nearest)
        if isAfterNearest { nearest = running }
    }
}

extension JournalPast {
    fileprivate func isNearer(than other: JournalPast?) -> Bool {
        (lastTime ?? -.infinity) >= (other?.lastTime ?? -.infinity)
    }
}
