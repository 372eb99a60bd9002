import Cluster
import Testing

@Suite struct FencingDelaysTests {
    /// Plays every split: each node with or without the priority delay, starting up to the skew apart.
    private func bothCanDie(_ delays: FencingDelays, favoured: Duration, other: Duration) -> Bool {
        for atFavoured in [delays.base, delays.base + delays.priority] {
            for wait in [.zero, delays.priority] {
                for step in -100...100 {
                    let atOther = wait + FencingDelays.skew * step / 100
                    if atOther < atFavoured + favoured, atFavoured < atOther + other { return true }
                }
            }
        }
        return false
    }

    @Test(arguments: [120, 1000, 1050, 5200], [120, 2000, 9000])
    func theDerivedDelaysAreTheSmallestThatLeaveOneNodeOn(first: Int, second: Int) {
        let (favoured, other) = (Duration.milliseconds(first), Duration.milliseconds(second))
        let smallest = FencingDelays.smallest(favoured: favoured, other: other)
        #expect(!bothCanDie(smallest, favoured: favoured, other: other))
        for base in 0...15 {
            for priority in 0...24 {
                let delays = FencingDelays(base: .seconds(base), priority: .seconds(priority))
                let isSafe = delays.isSafe(favoured: favoured, other: other)
                #expect(isSafe != bothCanDie(delays, favoured: favoured, other: other))
                if isSafe, priority > base {
                    #expect(delays.base >= smallest.base && delays.priority >= smallest.priority)
                }
            }
        }
    }

    @Test func withoutAMeasurementTheyCoverABMCThatHoldsThePowerButton() {
        let slow = Duration.milliseconds(5500)
        #expect(!bothCanDie(.smallest(favoured: nil, other: nil), favoured: slow, other: slow))
    }
}
