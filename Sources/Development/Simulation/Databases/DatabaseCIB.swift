internal import HealthModel

/// Membership, quorum and the CIB of a cluster that does not split. Each node keeps the configuration on its disk.
struct DatabaseCIB: Equatable {
    enum Presence { case member, lost, fenced }

    struct Configuration: Equatable {
        /// Without followers and lag, which are transient.
        var succession: Succession = Succession()
        var standby: Set<Int> = []
        /// The nodes whose `data-status` the pgsql agent has set to LATEST and to STREAMING|SYNC.
        var latest: Int = 0
        var synchronous: Int?
        var adminEpoch: Int = 0
        var epoch: Int = 0
    }

    private(set) var presence: [Presence]
    private(set) var configuration: Configuration = Configuration()
    private(set) var followers: Set<String> = []
    var lag: [String: ReplicaLag] = [:]
    private var disks: [Configuration]
    /// `wait_for_all` in a pair.
    private var hasSeenAll: Bool = true
    private let hasQuorumDevice: Bool

    init(_ plan: HistoryPlan) {
        presence = Array(repeating: .member, count: plan.nodes)
        disks = Array(repeating: Configuration(), count: plan.nodes)
        hasQuorumDevice = plan.hasQuorumDevice
    }

    var members: [Int] { presence.indices.filter { presence[$0] == .member } }
    var serving: [Int] { members.filter { !configuration.standby.contains($0) } }

    var isQuorate: Bool {
        presence.count == 2 ? !members.isEmpty && (hasQuorumDevice || hasSeenAll) : members.count * 2 > presence.count
    }

    var succession: Succession {
        var whole: Succession = configuration.succession
        (whole.followers, whole.lag) = (followers, lag)
        return whole
    }

    var words: String {
        let states: [String] = lag.map { "\($0.key) \($0.value.rawValue)" }.sorted()
        return "epoch \(configuration.epoch), last primary \(succession.lastPrimary ?? "none"), "
            + "followers \(followers.sorted()), absent \(succession.absences.keys.sorted()), lag \(states)"
    }

    mutating func configure(_ change: (inout Configuration) -> Void) {
        var changed: Configuration = configuration
        change(&changed)
        guard changed != configuration else { return }
        changed.epoch = configuration.epoch + 1
        spread(changed)
    }

    /// As `SuccessionKeeper` does it.
    mutating func store(_ new: Succession, raisesAdminEpoch: Bool) {
        (followers, lag) = (new.followers, new.lag)
        guard isQuorate else { return }
        configure {
            let old: Succession = $0.succession
            let isNews: Bool =
                new.lastPrimary != old.lastPrimary || new.absences.keys.contains { old.absences[$0] == nil }
            if isNews, raisesAdminEpoch { $0.adminEpoch += 1 }
            $0.succession = new
            ($0.succession.followers, $0.succession.lag) = ([], [:])
        }
    }

    /// The configuration with the higher version wins.
    mutating func join(_ node: Int) {
        let isNewer: Bool =
            members.isEmpty
            || (disks[node].adminEpoch, disks[node].epoch) > (configuration.adminEpoch, configuration.epoch)
        presence[node] = .member
        hasSeenAll = hasSeenAll || members.count == presence.count
        spread(isNewer ? disks[node] : configuration)
    }

    /// A cluster that starts anew takes every absent node for lost.
    mutating func leave(_ node: Int, as state: Presence) {
        presence[node] = state
        followers.remove(Scenario.name(node))
        lag[Scenario.name(node)] = nil
        if members.isEmpty { (presence, hasSeenAll) = (presence.map { _ in .lost }, false) }
    }

    private mutating func spread(_ new: Configuration) {
        configuration = new
        for node in members { disks[node] = new }
    }
}
