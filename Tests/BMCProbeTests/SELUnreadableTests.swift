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

    @Test("the first look names no id that the next record will have")
    func noPhantom() throws {
        for data in UInt8(0)..<6 { sel.add(data) }
        sel.holes = [2, 3, 6]
        for _ in 0..<2 { _ = try fake.look() }
        #expect(try fake.look().status.unreadable == [2, 6])
    }
}
