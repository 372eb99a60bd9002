import AgentAPI
import HealthModel
import HealthTestKit
import Testing

@testable import Notifications

/// Random faults, worsenings, repairs, restarts, dead probes and failing receivers, against the true state of the hardware.
@Suite struct WarningPropertyTests {
    /// One part with a ladder of states, and the words that a message has for each bad one.
    private struct Ladder {
        let component: String
        let probe: String
        let words: [String]
        let set: (inout Server, Int) -> Void
        var level = 0
        /// When it was good and its probe was alive.
        var seenGood: [ClosedRange<Int64>] = []
    }

    private func ladders() -> [Ladder] {
        [
            Ladder(
                component: "CPU Temp", probe: "bmc",
                words: ["upper-non-critical", "upper-critical", "upper-non-recoverable"]
            ) {
                $0.heat([45, 83, 93, 101][$1])
            },
            Ladder(component: "PSU1 Status", probe: "bmc", words: ["power-supply.failed"]) {
                $0.sensors = $0.sensors.with(.powerSupply("PSU1 Status", bits: [1, 3][$1]))
            },
            Ladder(component: "sda (M)", probe: "disk", words: ["pending sectors 1", "pending sectors 900", "FAILED"]) {
                $0.drive([.pendingSectors: [0, 1, 900, 900][$1]], $1 == 3 ? [.smartFailed] : [.smartPassed])
            },
            Ladder(component: "md1", probe: "raid", words: ["5 of 6", "4 of 6"]) {
                $0.measurements["raid"] = [
                    Server.part(
                        .array, "md1", [.arrayMembers: 6, .arrayMembersWorking: Double(6 - $1)],
                        $1 > 0 ? [.arrayDegraded] : [])
                ]
            },
            // Only a daemon that has seen the card can miss it, so no message is demanded.
            Ladder(component: "eth1", probe: "nic", words: [""]) {
                $0.measurements["nic"] = ["eth0", "eth1"].dropLast($1).map { Server.part(.nic, $0, [:], [.carrierUp]) }
            },
        ]
    }

    @Test(arguments: 1...12) func messagesAreTrueCompleteAndFew(seed: UInt64) throws {
        var (random, server, parts) = (SeededGenerator(state: seed), try Server(), ladders())
        var (sent, causes): ([Notice], Int) = ([], 0)
        func run(_ seconds: Int64) {
            for index in parts.indices {
                parts[index].set(&server, parts[index].level)
                guard parts[index].level == 0, !server.deadProbes.contains(parts[index].probe) else { continue }
                parts[index].seenGood.append(server.stage.now.wall...server.stage.now.wall + seconds - 10)
            }
            let notices = server.run(seconds).flatMap(\.notifications).filter {
                $0.kind == .finding && $0.state != .reminder
            }
            for notice in notices where notice.state == .resolved {
                let good = parts.first { $0.component == notice.component }?.seenGood ?? []
                #expect(
                    notice.outcome == .resolved
                        && good.contains { $0.overlaps(notice.startedAt...(notice.endedAt ?? .max)) },
                    "false all-clear")
            }
            sent += notices
        }
        server.mirrorDrive()
        run(60)
        for step in 1...60 {
            let index = Int.random(in: parts.indices, using: &random)
            let before = (levels: parts.map(\.level), dead: server.deadProbes)
            switch Int.random(in: 0..<10, using: &random) {
            case 0...3: parts[index].level = min(parts[index].level + 1, parts[index].words.count)
            case 4, 5: parts[index].level = 0
            case 6: try server.restartDaemon()
            case 7: try server.stage.restart()
            case 8: server.deadProbes.formSymmetricDifference([parts[index].probe])
            default: server.stage.broken.formSymmetricDifference(["webhook"])
            }
            causes += parts.indices.count {
                parts[$0].level != before.levels[$0]
                    || server.deadProbes.subtracting(before.dead).contains(parts[$0].probe)
            }
            run(Int64.random(in: 1...20, using: &random) * 10)
            guard step % 10 == 0 else { continue }
            (server.deadProbes, server.stage.broken) = ([], [])
            run(240)
            for part in parts where part.level > 0 && part.words != [""] {
                let incident = sent.filter { $0.component == part.component }.reversed().prefix {
                    $0.state != .resolved
                }
                let isSent = incident.contains { notice in
                    part.words[(part.level - 1)...].contains { notice.text.contains($0) }
                }
                #expect(isSent, "level \(part.level) of \(part.component) was lost before step \(step)")
            }
        }
        #expect(sent.count <= causes, "more notices than changes of the hardware and its probes")
        for index in parts.indices { parts[index].level = 0 }
        run(100)
        server.stage.seconds += 3 * 3600
        run(200)
        #expect(!sent.isEmpty && Dictionary(grouping: sent, by: \.id).values.allSatisfy { $0.last?.state == .resolved })
    }
}
