package import HealthModel

/// Stop timeouts below what the resource agent advises. A stop that times out gets its node fenced.
package struct StopTimeouts: Sendable {
    /// Few agents advise more, and asking each one takes time.
    private static let generous: Duration = .seconds(180)

    /// By agent, from the metadata of those that are installed on this machine.
    private var advice: [String: Duration] = [:]

    package init() {}

    package init(_ cib: CIBReading, runner: any CommandRunner) async {
        let agents: Set<String> = Set(
            Self.candidates(in: cib).compactMap(\.agent.name).filter { name in
                name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ":_-.@".contains($0)) }
                    && !name.contains("..")
            })
        for agent in agents.sorted().prefix(40) {
            let result: CommandResult = await runner.run(
                PacemakerCommand(.crmResource, ["--show-metadata", agent], deadline: .seconds(10)))
            guard result.succeeded, let metadata = try? XMLTree(parsing: Self.withoutPreamble(result.output)) else {
                continue
            }
            advice[agent] = metadata.child("actions")?.children.first { $0["name"] == "stop" }?["timeout"]
                .flatMap(ClusterTime.duration)
        }
    }

    package func warnings(in cib: CIBReading) -> [Check] {
        Self.candidates(in: cib).compactMap { primitive in
            let stop: OperationSettings = OperationSettings("stop", of: primitive, in: cib)
            let id: String = primitive.id
            guard let agent = primitive.agent.name,
                let advised = advice[agent], stop.timeout < advised
            else { return nil }
            let outcome: String = stop.value("on-fail") == "block" ? "blocks it" : "gets its node powered off"
            return Check(
                .stopTimeout, subject: id, .degraded, affects: .evacuation,
                "\(id) has \(ClusterTime.text(stop.timeout)) to stop, but its agent advises \(ClusterTime.text(advised)). "
                    + "A stop that takes longer \(outcome)",
                commands: [ShellCommand(stop.command(setting: [("timeout", ClusterTime.text(advised))], "timeout"))])
        }
    }

    private static func candidates(in cib: CIBReading) -> [Resource] {
        cib.primitives.filter {
            !$0.agent.isFenceDevice && OperationSettings("stop", of: $0, in: cib).timeout < generous
        }
    }

    /// The parser refuses a document type.
    private static func withoutPreamble(_ bytes: [UInt8]) -> [UInt8] {
        bytes.firstRange(of: Array("<resource-agent ".utf8)).map { Array(bytes[$0.lowerBound...]) } ?? bytes
    }
}
