import Testing

@testable import Cluster

@Suite struct FenceTimeTests {
    @Test func anOffsetIsAppliedOrRefused() {
        #expect(FenceHistory.seconds(of: "1970-01-01 02:30:01.5 +02:30") == 1)
        #expect(FenceHistory.seconds(of: "1970-01-01 02:30:01 +8888888888888888188:00") == nil)
    }
}
