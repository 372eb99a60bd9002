import Glibc
import NIOCore
import Testing

@testable import AgentAPI

/// What a person reads who may not ask, or whom nobody answers.
@Suite struct UnreachableDaemonTests {
    @Test(arguments: [
        (EACCES, "Use sudo, or join the group in access.admin_group"),
        (ENOENT, "Start it (systemctl start forewarnd)"),
        (EIO, "Check systemctl status forewarnd"),
    ])
    func theSentenceSaysWhereAndWhatToDo(code: Int32, advice: String) {
        let sentence = UnreachableDaemon.sentence(IOError(errnoCode: code, reason: "connect"), at: "/run/x/api.sock")
        #expect(sentence.contains("/run/x/api.sock") && sentence.contains(advice), "\(sentence)")
    }
}
