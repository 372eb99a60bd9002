internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// What doctor knows of a cluster. Judging it reads nothing more, and only asks Pacemaker's scheduler.
struct DoctorFacts {
    /// What a saved CIB does not show.
    struct Node {
        let name: String
        let agent: Agent
        let corosync: CorosyncSection?
        let statements: [String: PeerStatement]
        let fencingTests: [FencingTest]
        /// The results of `HostAudit`.
        let audit: [Check]
    }

    struct Agent {
        let status: Result<StatusDocument, any Error>
        let configuration: Result<Configuration, any Error>
        let path: String

        var diagnoses: [Check] {
            var found: [Check] = []
            do {
                found += HostCheck.agent(try status.get())
            } catch {
                let text: String = "forewarnd does not answer, so this node's hardware is not monitored. \(error)"
                found.append(
                    Check(.fail, .agent, "", text, affects: .evacuation, run: ["systemctl restart forewarnd"]))
            }
            do {
                found += HostCheck.notification(try configuration.get(), path: path)
            } catch {
                let text: String = "The configuration cannot be used: \(error)"
                found.append(Check(.warn, .agent, path, text, run: ["forewarnd check-config"]))
            }
            return found
        }
    }

    let survival: SurvivalCheck
    /// nil for a saved CIB.
    var node: Node?
    var stopTimeouts: StopTimeouts = StopTimeouts()

    private var cib: CIBReading { survival.cib }

    func diagnoses(scheduler: any CommandRunner) async throws -> [Check] {
        guard let node else { return try await diagnosesOfFile(scheduler: scheduler) }
        var examination: ClusterExamination = ClusterExamination(
            survival: survival, runner: scheduler, isLive: true, tests: node.fencingTests, stopTimeouts: stopTimeouts,
            lacksReplicationLink: (try? node.agent.configuration.get())?.senses.nic.replication.isEmpty == true)
        if cib.isLarge {
            examination.agentless = FenceAccess.agentless(in: cib, statements: node.statements).subtracting([node.name])
            examination.excluded = (try? AgentReadiness(node.agent.status.get()).unfitTargets) ?? []
        }
        var found: [Check] = try await examination.diagnoses()
        found += survival.fallbackTests + GuestResources.leftovers(in: cib) + node.audit
        // The daemon raises the alarms about cluster options too, and misses the agent of an absent node.
        let reported: [Check] = node.agent.diagnoses.filter { row in
            !found.contains {
                !$0.isGood && ($0.code == row.code || cib.isLarge && $0.code == .node) && $0.subject == row.subject
            }
        }
        // The simulation knows nothing of holds and rate limits.
        let paused: [String] = reported.filter { $0.isPlanned && $0.affects == .evacuation }.map(\.subject)
        if !paused.isEmpty {
            found.removeAll { $0.code == .evacuation && $0.isGood && (paused.contains($0.subject) || !cib.isLarge) }
        }
        if let file: CorosyncSection = node.corosync {
            found += HostCheck.corosync(file) + QuorumCheck.ghosts(in: cib, corosync: file)
            found += PreferredRingCheck(cib: cib, corosync: file).diagnoses()
        }
        let steps: [Check] =
            (try? AgentReadiness(node.agent.status.get()).checks)?.filter { $0.awaits != nil } ?? []
        found = found.map { row in
            // Status knows what brings that node back.
            var advised: Check = row
            advised.remedy =
                steps.first { !row.isGood && $0.code == row.code && $0.subject == row.subject }?.remedy ?? row.remedy
            return advised
        }
        return found + reported + HostCheck.agreement(node.statements, path: node.agent.path)
    }

    private func diagnosesOfFile(scheduler: any CommandRunner) async throws -> [Check] {
        let skipped: String =
            "A CIB does not show Corosync, a quorum device, sbd or the agents. Run doctor on a node for those."
        var found: [Check] = [Check(.skip, .agent, "", skipped)]
        var survival: SurvivalCheck = survival
        if survival.fencing.nodes.count == 2, survival.fencing.waitsForWatchdog, !survival.unfenceable.isEmpty {
            survival.totem.hasQuorumDevice = true
            let text: String =
                "This pair relies on the watchdog, which works only with a quorum device. A CIB does not show whether there is one."
            found.append(Check(.skip, .crash, "", text, run: [ShellCommand("forewarn doctor", note: "on a node")]))
        }
        return try await ClusterExamination(
            survival: survival, runner: scheduler, isLive: false, stopTimeouts: stopTimeouts
        ).diagnoses() + found
    }
}
