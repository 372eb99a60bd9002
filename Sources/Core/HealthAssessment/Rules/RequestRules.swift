internal import HealthModel

/// Drives that report no fault, but complete their requests late or not at all.
enum RequestRules {
    private static let check: String = "Check the drive, its cable and its controller, and read the kernel's log."
    private static let stalled: Rule = rule(
        RuleName.driveStalled, .degraded, Advice(check), family: "drive.stall", rank: 1)
    private static let hung: Rule = rule(RuleName.storageHung, .failing, Advice(check), family: "drive.stall", rank: 2)
    private static let slow: Rule = rule(
        "drive.crawling", .degraded, "Watch it with iostat -x, and replace it if it stays slow.", family: "drive.crawl",
        rank: 1)
    private static let crawling: Rule = rule(
        "storage.crawling", .failing, .move("Replace the drive, or repair its cable or controller."),
        family: "drive.crawl", rank: 2)

    static let all: [Rule] = [stalled, hung, slow, crawling]

    /// A mirror waits for its slowest member, so redundancy does not help against these.
    static func holdsUpArray(_ id: String) -> Bool { id == hung.id || id == crawling.id }

    static func findings(of drive: Component, _ times: RequestTimes, at now: MonotonicInstant) -> [Finding] {
        func finding(_ rule: Rule, lasting seconds: Int, _ evidence: String) -> Finding {
            Finding(
                rule: rule, component: drive, firstSeen: now.advanced(by: .seconds(-min(seconds, 31_536_000))),
                lastSeen: now,
                evidence: ["\(drive.name) \(evidence)"])
        }
        var found: [Finding] = []
        if times.stalledSeconds >= RequestTimes.stallLimit {
            found.append(
                finding(
                    times.stalledSeconds >= RequestTimes.hangLimit ? hung : stalled, lasting: times.stalledSeconds,
                    "has left reads or writes unanswered for \(times.stalledSeconds) s"))
        }
        if times.bestMilliseconds >= 500 {
            found.append(
                finding(
                    crawling, lasting: 300,
                    "has needed at least \(times.bestMilliseconds) ms for each request for five minutes"))
        } else if times.typicalMilliseconds >= 100 {
            found.append(
                finding(
                    slow, lasting: 180,
                    "has needed at least \(times.typicalMilliseconds) ms for each request in three of five minutes"))
        }
        return found
    }

    private static func rule(_ id: String, _ severity: Severity, _ advice: Advice, family: String, rank: Int) -> Rule {
        Rule(
            id: id, trigger: .derived, severity: severity, advice: advice, source: "docs/reference/probes/disk.md",
            family: family, rank: rank)
    }
}
