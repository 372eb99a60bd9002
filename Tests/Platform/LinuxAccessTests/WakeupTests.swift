import Dispatch
import LinuxAccess
import Testing

@Suite struct WakeupTests {
    @Test func earlierSignalsEndOneWait() {
        let wakeup = Wakeup()
        wakeup.signal()
        wakeup.signal()
        #expect(wakeup.wait(.zero))
        #expect(!wakeup.wait(.zero) && !wakeup.wait(.seconds(-1)))
    }

    @Test func aWaitWithoutASignalLastsForItsLimit() {
        let began = ContinuousClock.now
        #expect(!Wakeup().wait(.milliseconds(50)))
        #expect(ContinuousClock.now - began >= .milliseconds(50))
    }

    @Test func anotherThreadEndsTheWait() {
        let wakeup = Wakeup()
        DispatchQueue(label: "signal").asyncAfter(deadline: .now() + .milliseconds(20)) { wakeup.signal() }
        #expect(wakeup.wait(.seconds(600)))
    }
}
