import HealthModel
import HealthTestKit
import Synchronization
import Testing

@testable import Cluster

@Suite struct AttrdMemoryTests {
    @Test func attrdIsAskedAgainOnlyWhenItIsAnotherOneOrHadNothing() async throws {
        let held = CommandResult.printed(Fixture.attribute("forewarn-level", ["node-a": "0"]))
        let runner = ScriptedRunner().answer(Argv.name, .printed("node-a"))
        runner.answer(Argv.level, held, .failed(78), held)
        let life = Mutex<String?>(nil)
        let publisher = HealthPublisher(
            runner: runner, reader: Fixture.reader(runner), clock: Fixture.clock,
            preferences: PreferenceWriter(runner: runner),
            attrdLife: { life.withLock { $0 } })
        let steps: [(life: String?, reading: AttributeReading, commands: Int)] = [
            ("1", .integer(0), 1), ("1", .integer(0), 1), ("2", .absent, 2), ("2", .integer(0), 3),
            ("2", .integer(0), 3), (nil, .integer(0), 4), (nil, .integer(0), 5),
        ]
        for step in steps {
            life.withLock { $0 = step.life }
            #expect(try await publisher.read() == step.reading)
            #expect(runner.calls.count { $0 == Argv.level } == step.commands)
        }
    }

    @Test func theSocketIsTheOneThatListens() throws {
        let tree = try FixtureTree()
        try tree.write(
            """
            Num       RefCount Protocol Flags    Type St Inode Path
            0000000000000000: 00000002 00000000 00010000 0001 01  4711 @attrd@@@@@@
            0000000000000000: 00000003 00000000 00000000 0001 03  4712 @attrd@@@@@@
            0000000000000000: 00000002 00000000 00010000 0001 01  4713 @attrd-other
            0000000000000000: 00000003 00000000 00000000 0001 03  4714

            """, to: "unix")
        #expect(AttrdMemory.socket(in: "\(tree.root)/unix") == "4711")
        #expect(AttrdMemory.socket(in: "\(tree.root)/none") == nil)
    }
}
