import HealthModel
import ProbeRuntime
import Testing

@testable import NICProbe

/// Links that have carrier and carry nothing.
extension NICSenseTests {
    /// 7Dh: the partner is defaulted; 3Dh: it is heard, as on a second switch that stands by.
    @Test(arguments: [(false, 0x7D, 1), (false, 0x3D, 2), (true, 0x7D, 2)] as [(Bool, UInt8, Int)])
    func aMemberThatLACPLeavesOutIsNoReserve(active: Bool, state: UInt8, working: Int) async throws {
        let kernel = Self.pair()
        let member = Frame.member(active: active, link: 0, failures: 0)
        kernel.change { $0.links[2].slave = (member.kind, member.data + Frame.attribute(7, state)) }
        let result = await Self.sense(kernel).read(.sweep)
        #expect(Self.use("eno1", in: result)?.first?.redundancy?.working == working)
        #expect(Self.measurement("bond0", in: result)?.says(.bondMemberDown) == (working == 1))
    }

    @Test func aDormantLinkOfAServiceIsNotWell() async throws {
        let kernel = Self.pair()
        kernel.change { $0.links[2].isDormant = true }
        let link = try #require(Self.measurement("eno2", in: await Self.sense(kernel).read(.sweep)))
        #expect(link.says(.reportedWarning) && link.notes.contains { $0.hasSuffix("dormant.") })
    }
}
