internal import AgentAPI
internal import ArgumentParser

/// An option that takes a number of seconds, or a duration such as 1h30m.
struct Seconds: ExpressibleByArgument {
    let count: Int

    var defaultValueDescription: String { "\(count)" }

    init(_ count: Int) {
        self.count = count
    }

    init?(argument: String) {
        guard let count: Int = UInt32(argument).map(Int.init) ?? ReportText.seconds(argument).map(Int.init) else {
            return nil
        }
        self.count = count
    }
}
