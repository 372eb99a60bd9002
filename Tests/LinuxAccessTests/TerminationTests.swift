import Glibc
import LinuxAccess
import Testing

@Suite struct TerminationTests {
    /// In a process of its own, which SIGALRM ends if it waits in vain.
    @Test(arguments: 0..<3) func aSignalThatComesAtOnceIsHeard(_: Int) async {
        await #expect(processExitsWith: .success) {
            alarm(60)
            let terminations = ProcessSignals.terminations()
            kill(getpid(), SIGTERM)
            for await number in terminations { exit(number == SIGTERM ? 0 : 1) }
            exit(1)
        }
    }
}
