import FoundationEssentials
import HealthModel
import Testing

@testable import AgentCore

@Suite struct StatementBoundTests {
    /// What is longest of everything, in a node that can fence nobody: `attrd_updater` takes 1,024 bytes.
    @Test func theLongestStatementFits() throws {
        let nonce = String(repeating: "f", count: 36)
        var statement = PeerStatement(
            boot: nonce, seq: .max, health: .unknown, score: 100, mode: "shadow", rung: .powerOff,
            intent: PeerStatement.Intent(nonce: nonce, value: -1_000_000, moves: false, urgent: true),
            powerOff: PeerStatement.PowerOffRequest(nonce: nonce, reason: String(repeating: "\"\\é", count: 200)),
            hold: true, moved: PeerStatement.Move(nonce: nonce, at: .max, urgent: true),
            environment: ["heat", "mains"],
            consolidates: true)
        statement.fences = true
        statement.corrupts = true
        statement.ends = true
        (statement.link, statement.scoreWithoutBMC, statement.hostsUPS) = (false, 100, false)
        (statement.critical, statement.unaffected) = (["heat", "mains"], ["heat", "mains"])
        statement.release = "10.100.100-rc.10"
        statement.version = statement.release
        statement.cannotFence = ["a", "b", "c"].map { String(repeating: $0, count: 120) } + ["é"]
        statement.why = StatementReason.plain(String(repeating: "\"\\é", count: 200))
        let bounded = statement.bounded
        #expect(bounded.cannotFence?.count == 2)
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.withoutEscapingSlashes]
        let text = try encoder.encode(bounded)
        #expect(text.count <= 1_024 && text.allSatisfy { (0x20...0x7E).contains($0) }, "\(text.count) bytes")
        // A name is said as it is or not at all: a part of it could be another node's.
        statement.cannotFence = [String(repeating: "a", count: 255)]
        #expect(statement.bounded.cannotFence == statement.cannotFence)
        #expect(try encoder.encode(statement.bounded).count <= 1_024)
        statement.stopsGuests = true
        #expect(try encoder.encode(statement.bounded).count <= 1_024)
        statement.powerOff?.peer = String(repeating: "b", count: 255)
        (statement.relayed, statement.notifies) = (statement.moved, true)
        #expect(try encoder.encode(statement.bounded).count <= 1_024)
        statement.powerOff = nil
        statement.cannotFence = [String(repeating: "a", count: 155)]
        #expect(try encoder.encode(statement.bounded).count <= 1_024)
        (statement.relayed, statement.cannotFence) = (nil, [String(repeating: "a", count: 255)])
        #expect(try encoder.encode(statement.bounded).count <= 1_024)
    }
}
