import HealthModel
import HealthTestKit
import LinuxAccess
import ProbeRuntime
import Synchronization
import Testing

@testable import NICProbe

/// The built program asks the drivers; in the place of each it is given the loopback link, which every machine has.
@Suite struct DriverReadTests {
    @Test func driversThatHangAreSilentAndAreAskedLastFromThenOn() async throws {
        let program = try BuiltProgram.path("forewarn-probe")
        let names = ["eno1", "eno2", "eno3"]
        let asked = Mutex<[String]>([])
        let reader = OwnProgramReader { arguments, deadline, _ in
            asked.withLock { $0 += names.filter { arguments[2].contains($0) } }
            guard arguments[2].contains("eno3") else { return (.silent(isStuck: false), "") }
            return await ChildProcess.runWithComplaint(
                program, arguments.map { $0.replacing("eno3", with: "lo") }, deadline: deadline)
        }
        let kernel = NICSenseTests.pair()
        kernel.change { $0.links.append(Frame.LinkPart(4, "eno3", parent: "0000:5e:00.0")) }
        var configuration = NICConfiguration()
        configuration.corosyncPath = nil
        let sense = NICSense(
            configuration, kernel: kernel, isolation: DeviceIsolation(reader: reader, deadline: .seconds(60)))
        for third in [ReadCondition.silent, .silent, .answered, .answered] {
            let result = await sense.read(.sweep)
            let links = names.compactMap { NICSenseTests.measurement($0, in: result) }
            #expect(links.map(\.condition) == [.silent, .silent, third])
            #expect(links.allSatisfy { $0.says(.carrierUp) })
        }
        #expect(asked.withLock { $0 } == ["eno1", "eno2", "eno3", "eno1", "eno3", "eno2"])
    }
}
