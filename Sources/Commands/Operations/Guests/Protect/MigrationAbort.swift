internal import AgentAPI
internal import Cluster
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// `forewarn abort-migration`: ends the copies that go on after Pacemaker has given up on them. It takes no input, so
/// whoever starts its service gains nothing else.
package enum MigrationAbort {
    /// - Returns: the exit code.
    package static func run(on node: LocalNode) async -> Int32 {
        let (console, cluster): (Console, ClusterAccess) = (Console(), node.cluster)
        var code: Int32 = 0
        func report(_ error: any Error) {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            code = 1
        }
        do {
            try LocalNode.requireRoot(for: "abort-migration")
            guard let cib: CIBReading = try await node.readCIB() else {
                console.say("Pacemaker does not run here.")
                return console.output.end(0, program: "forewarn")
            }
            let failures: [ClusterGuests.Failure] = try await ClusterGuests(
                from: cluster.localName(), in: cib, runner: cluster.runner
            ).failures
            for failure in failures {
                do { console.say(try await abort(failure)) } catch { report(error) }
            }
            if failures.isEmpty { console.say("No migration from this node has failed.") }
        } catch {
            report(error)
        }
        return console.output.end(code, program: "forewarn")
    }

    /// A migration that began after the failure is an operator's.
    static func isOverdue(job: [String: String], _ failure: ClusterGuests.Failure, now: Int) -> Bool {
        guard job["Operation"] == "Outgoing migration",
            let elapsed = Int(job["Time elapsed", default: ""].prefix(while: \.isNumber))
        else { return false }
        return now - elapsed / 1000 <= failure.began + failure.lasted + 1
    }

    private static func abort(_ failure: ClusterGuests.Failure) async throws -> String {
        guard let name: String = GuestFiles.domainName(in: failure.definitionFile) else {
            throw OperationsError(
                "\(failure.definitionFile) names no domain. End the migration of \(failure.resource) with virsh domjobabort."
            )
        }
        let now: Int = Int(Date().timeIntervalSince1970)
        guard try await Hypervisor().domain(name)?.isRunning == true,
            isOverdue(
                job: Hypervisor.fields(try await Hypervisor().virsh(["domjobinfo", "--domain", name])), failure,
                now: now)
        else { return "The failed migration of \(name) has already ended." }
        try await Hypervisor().virsh(["domjobabort", "--domain", name])
        return "Aborted the overdue migration of \(name). The guest keeps running here."
    }
}
