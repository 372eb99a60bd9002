import HealthAgent
import HealthModel
import HealthPolicy
import HealthStore
import Testing

/// What an earlier version has written is read by this one. Nothing here is ever changed: a new shape is a new case.
@Suite struct OlderStateTests {
    private static let stamp = #"{"at":5000000000,"boot":"b1","node":"a"}"#
    private static let decision = """
        "answeredCauses":["old"],"evacuateValue":-60000,"evacuatedAt":\(stamp),"held":"evacuate","moves":[\(stamp)],
        "fenced":[{"at":\(stamp),"node":"b","nonce":"n1","standbyLifted":false,"succeeded":true}],
        "hold":{"owner":"root","reason":"disk","since":\(stamp)},
        "powerOff":{"cause":"ecc","nonce":"n2","reason":"ECC","requested":true,"since":\(stamp)}
        """
    private static let assessor = #""acknowledged":{"disbelieved":[],"recordID":7},"latches":[]"#

    @Test(arguments: [
        #"{"assessor":{\#(assessor)},"decision":{\#(decision)}}"#,
        #"{"assessor":{\#(assessor),"relied":["bmc"]},"decision":{\#(decision),"evacuations":[\#(stamp)]},"mode":"act"}"#,
    ])
    func isReadAndKept(json: String) async throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/decision.state"
        try await DecisionStateFile(path: path).save(bytes: Array(json.utf8))
        let store = try StateFileStore(path: path)
        let state = try #require(try await store.load())
        #expect(state.decision.held == .evacuate && state.decision.moves.count == 1)
        #expect(state.decision.hold?.reason == "disk" && state.decision.powerOff?.nonce == "n2")
        #expect(state.decision.fenced.map(\.nonce) == ["n1"] && state.assessor.acknowledged.recordID == 7)
        try await store.save(state)
        #expect(try await store.load() == state)
    }
}
