import AgentAPI
import AgentCore
import FoundationEssentials
import HealthAgent
import HealthModel
import HealthPolicy
import HealthStore
import Migrations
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

    private static let dated = """
        {"at":5000000000,"boot":"b1","node":"a","nonce":"n3","unseen":1,"told":5000,"carried":[0,7]}
        """
    private static let request = """
        {"cause":"ecc","also":["mce"],"nonce":"n2","reason":"ECC","requested":true,"since":\(stamp)}
        """
    private static let entry = """
        {"number":1,"wall":1798665627,"causes":["ecc"],"rules":["memory.uncorrectable-error"],"value":-60000,
        "carriedOut":true,"outcome":"confirmed","verdict":"true","testMarks":{"sda":3},"follows":1,"isUnfinished":true,
        "grounds":{"rung":"evacuate","evidence":["SEL record 5"],"gate":["quorate"],"stoppedBy":{"budget":"spent"}}}
        """
    /// As 0.1.0 writes it, with a latch, a ledger and drives.
    private static let full = """
        {"mode":"act","release":"0.1.0","loss":"It was damaged",
        "assessor":{"relied":["bmc"],"awaited":["disk"],"sensorCounts":{"bmc":13},
        "replicas":{"r0":{"probe":"disk","isPrimary":true}},
        "drives":[{"id":"wwn-1","name":"sda","serial":"S1","fault":"drive.smart-failed"}],
        "acknowledged":{"disbelieved":[],"lastErase":9,"recordID":5,"timestamp":1798665686,
        "firstLook":{"lastErase":9,"progress":"over","recordID":0,
        "doubts":{"spans":[{"ids":[81,95],"lastErase":9,"times":[1798665166,1798665166]}]}}},
        "latches":[{"finding":{"id":"ecc","rule":"memory.uncorrectable-error","severity":"failed",
        "component":{"kind":"memory","id":"DIMM ECC#11","name":"DIMM ECC"},"confidence":"confirmed","scope":"node",
        "consequence":"corruptsData","penalty":100,"firstSeen":1,"lastSeen":2,"latched":true,
        "evidence":["SEL record 5"],"advice":"Replace it.","isReceding":true,"isDemoted":true}}]},
        "decision":{"held":"evacuate","evacuateValue":-60000,"evacuatedAt":\(stamp),"moves":[\(dated)],
        "powerOff":\(request),"putOff":\(request),"withdrawn":\(request),"answeredCauses":["old"],
        "coolsDown":true,"coolingSince":\(stamp),"mayLiftMark":true,"mayRecover":true,"aside":"n4",
        "fenced":[{"at":\(stamp),"node":"b","nonce":"n1","standbyLifted":false,"succeeded":false,"isOpen":true}],
        "hold":{"owner":"root","reason":"disk","since":\(stamp),"duration":[0,7]},
        "evacuations":[\(stamp)],"mildChanges":[\(stamp)],"seen":{"boot":"b1","at":6000000000}},
        "ledger":{"entries":[\(entry)],"withoutMove":[\(entry)],"standingAvoids":[1],"forgottenUntil":8,"last":1,
        "tallies":{"memory.uncorrectable-error":{"right":1,"wrong":2}},
        "incident":{"number":1,"isCarriedOut":true,"earlierCauses":["heat"],"earlierNumber":1,"isCleared":true}}}
        """

    /// A field that is renamed would be read as absent, without any error.
    @Test func nothingOfAFullOneIsLost() async throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/decision.state"
        try await DecisionStateFile(path: path).save(bytes: Array(Self.full.utf8))
        let state = try #require(try await StateFileStore(path: path).load())
        let format: StoredFormat = .decisionState
        let written = try JSONDecoder().decode(JSONValue.self, from: Data(format.encode(state)))
        #expect(written == (try format.decode(JSONValue.self, from: Array(Self.full.utf8))))
    }
}
