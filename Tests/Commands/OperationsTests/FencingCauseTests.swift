import HealthTestKit
import Testing

@testable import Operations

@Suite struct FencingCauseTests {
    @Test(arguments: [(10, true), (400, false), (-60, false)])
    func onlyTheCauseOfTheLastFencingIsShown(later: Int64, isShown: Bool) async throws {
        let files = try FixtureTree()
        defer { withExtendedLifetime(files) {} }
        try files.write(
            "Mar 04 09:10:01.123 b pacemaker-schedulerd[7] warning: Cluster node a will be fenced: it is gone\n",
            to: "log")
        let seconds = try await ProgramRunner().lines(["date", "--date=Mar 04 09:10:01", "+%s"]).joined()
        let cause = await FencingCause.find(
            of: "a", completed: try #require(Int64(seconds)) + later, in: [files.root + "/log"])
        #expect(cause == (isShown ? "Mar 04 09:10:01: it is gone" : nil))
    }
}
