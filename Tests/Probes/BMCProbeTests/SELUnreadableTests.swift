internal import HealthModel
internal import Testing

@testable internal import BMCProbe

@Suite("SEL records that cannot be read at the first look")
struct SELUnreadableTests {
    let fake = FakeLook()
    var sel: FakeSEL { fake.sel }

    /// Readable some day, such a record would else be news, and a sound node be switched off for it.
    @Test(
        "the first look names what it could not read",
        arguments: [[], [3], [5], [4, 5], [2, 5], [2, 4, 5]] as [[UInt16]])
    func unreadAtFirst(holes: [UInt16]) throws {
        for data in UInt8(0)..<5 { sel.add(data) }
        sel.holes = .init(holes)
        var look = try fake.look()
        for _ in holes where look.shortfall != nil { look = try fake.look() }
        #expect(look.status.change == .first && look.shortfall == nil)
        #expect(look.status.unreadable == (holes.isEmpty ? nil : holes.map(Int.init)))
        sel.holes = []
        #expect(try fake.look().status.unreadable == nil)
    }

    @Test("the first look names what the log counts and does not lead to", arguments: [1, 20] as [UInt16])
    func countedAndHidden(step: UInt16) throws {
        for data in UInt8(0)..<5 {
            sel.add(data)
            sel.nextID += step - 1
        }
        sel.loops[sel.entries[2].id] = 0xFFFF
        #expect(try fake.look().status.unreadable == sel.entries.suffix(2).map { Int($0.id) })
    }

    @Test(
        "a count that is too high names no id, since the next error could be excused by it", arguments: [true, false])
    func wrongCount(hasClock: Bool) throws {
        sel.add(0)
        (sel.claimedEntries, sel.hasTimestamps) = (2, hasClock)
        #expect(try fake.look().status.unreadable == nil)
    }

    @Test("a deleted record does not make ids count on by two")
    func deleted() throws {
        for data in UInt8(0)..<5 { sel.add(data) }
        sel.delete(2)
        sel.holes = [4, 5]
        _ = try fake.look()
        #expect(try fake.look().status.unreadable == [4, 5])
    }

    @Test("the first look names no id that the next record will have")
    func noPhantom() throws {
        for data in UInt8(0)..<6 { sel.add(data) }
        sel.holes = [2, 3, 6]
        for _ in 0..<2 { _ = try fake.look() }
        #expect(try fake.look().status.unreadable == [2, 6])
    }
}
