import Testing

/// The real daemon and notifier at the shipped settings, with a move that several polls see under way.
@Suite struct SlowMoveNotificationTests {
    @Test func aMoveThatGoesAsPlannedPagesOnce() throws {
        let sent = try notices(after: "cluster moves-take 40s")
        #expect(sent.count { $0.hasPrefix("CRITICAL") } == 1, "\(sent)")
        #expect(sent.contains("UPDATE a: evacuation is complete"), "\(sent)")
    }

    @Test(arguments: ["app does-not-stop", "a writes lost"])
    func aMoveThatDoesNotEndPagesAgain(obstacle: String) throws {
        let sent = try notices(after: obstacle)
        #expect(sent.count { $0.hasPrefix("CRITICAL") } > 1, "\(sent)")
        #expect(!sent.contains("UPDATE a: evacuation is complete"), "\(sent)")
    }

    private func notices(after event: String) throws -> [String] {
        var run = try SweepRun(nodes: 2, withUPS: false)
        run.pass(.seconds(60))
        try run.perform(event)
        try run.perform("a cpu 95")
        run.pass(.seconds(600))
        return try #require(run.monitors["a"]).sent
    }
}
