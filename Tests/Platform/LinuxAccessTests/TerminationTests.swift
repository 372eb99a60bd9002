import Glibc
import LinuxAccess
import Testing

/// Each in a process of its own, which SIGALRM ends if it waits in vain.
@Suite struct TerminationTests {
    @Test(arguments: 0..<3) func aSignalThatComesAtOnceIsHeard(_: Int) async {
        await #expect(processExitsWith: .success) {
            alarm(60)
            let terminations = ProcessSignals.terminations()
            kill(getpid(), SIGTERM)
            for await number in terminations { exit(number == SIGTERM ? 0 : 1) }
            exit(1)
        }
    }

    /// Another thread sends it in the first moment in which it no longer ends the process.
    @Test(arguments: 0..<5) func aSignalThatComesDuringTheSetUpIsHeard(_: Int) async {
        await #expect(processExitsWith: .success) {
            alarm(60)
            signal(SIGTERM, SIG_DFL)
            var sender = pthread_t()
            pthread_create(
                &sender, nil,
                { _ in
                    var action = sigaction()
                    while action.__sigaction_handler.sa_handler == nil { sigaction(SIGTERM, nil, &action) }
                    kill(getpid(), SIGTERM)
                    return nil
                }, nil)
            for await number in ProcessSignals.terminations() { exit(number == SIGTERM ? 0 : 1) }
            exit(1)
        }
    }
}
