/// What a pass asked a BMC for, as far as it can be known, also where it broke off.
struct BMCEffort: Equatable, Sendable {
    /// Sensors that were asked for.
    var sensors = 0
    /// Requests for the SEL: its state and its entries.
    var log = 0
    /// Records of the SDR that were fetched, because there was no cache of them or the BMC has others now.
    var records = 0
    /// Fetching them broke off. The library does not say how far it came, and begins anew next time.
    var isFetchBroken = false
    /// Requests in further sessions: for the size of the SDR, and after a sensor that ended one.
    var other = 0
    /// Requests for the SEL's state since the pass before.
    var idle: Int = 0
    /// What the pass would have cost, where it left the sensors out for that.
    var wanted: Int?
    /// The pass continued a sweep that an earlier one began.
    var isResumed: Bool = false
    /// The sweep goes on in the next pass.
    var isUnfinished: Bool = false
    /// What the reference sensors showed; nil if they were not read.
    var isSteady: Bool?
    /// Nothing that was asked for is missing.
    var isComplete: Bool = true
}

/// What passes cost in requests, never less than they do: sessions as counted against ipmi_sim, each request of IPMI 2.0
/// sections 31.2 (Get SEL Info), 31.5 (Get SEL Entry) and 35.14 (Get Sensor Reading).
struct BMCCost: Equatable, Sendable {
    let isLAN: Bool

    /// An entry, and its place in the log once a look.
    static let perEntry = 1
    /// Get SDR for one record: its header, and its body in pieces of 16 bytes.
    static let perSDRRecord = 6
    /// A fetch of the SDR that broke off is taken for one of so many records: big servers have about 300.
    static let longestFetch = 400 * perSDRRecord
    /// With requests left for an SDR of so many records, or of twice those known, its size is not asked for first.
    static let mostRecords = 800
    /// Get SEL Info and the entry that the reader stood at, both again for a new reader, and the GUID.
    static let log = 5

    var session: Int { isLAN ? 9 : 0 }
    /// One session, and the log where nothing changed.
    var selLook: Int { session + BMCCost.log }

    /// One session, and the question whether the SDR would be fetched.
    var inquiry: Int { session + 2 }

    /// A pass that fetches so many records, and reads as many sensors.
    func fetching(_ records: Int) -> Int { selLook + sensors(records) + records * BMCCost.perSDRRecord }

    /// One session, Get SDR Repository Info, Get Device ID, and each sensor.
    func sensors(_ count: Int) -> Int { session + 3 + count }

    /// What a pass has cost so far, with its look at the log.
    func total(_ effort: BMCEffort) -> Int {
        selLook + (effort.sensors > 0 ? sensors(effort.sensors) : 0) + beyond(effort, entries: 0)
    }

    /// What was asked beyond a pass that found its cache and an unchanged log.
    func beyond(_ effort: BMCEffort, entries: Int) -> Int {
        max(entries * BMCCost.perEntry, effort.log - BMCCost.log) + effort.records * BMCCost.perSDRRecord
            + (effort.isFetchBroken ? BMCCost.longestFetch : 0) + effort.other + effort.idle
    }
}
