internal import Cluster
internal import HealthModel

/// Asks Pacemaker's scheduler whether a new guest stays where it is, disturbs nothing and survives its node.
struct GuestProof {
    let resources: GuestResources
    let runner: any CommandRunner

    private var record: GuestRecord { resources.record }

    func require() async throws {
        var draft: CIBReading = try CIBReading(resources.added())
        for node in record.nodes where record.drbd != nil {
            draft = try CIBReading(PreviewEdit.setting("master-\(resources.drbd)", to: "10000", on: node, in: draft))
        }
        try await ChangeProof(from: resources.cib, to: draft, runner: runner).requireNoDisruption(starting: [
            record.resource, resources.drbd,
        ])
        // This state stands for the one after Pacemaker's probe has found the guest.
        let adopted: CIBReading = try await CIBReading(
            resources.withoutFirstStart(SchedulerRun.settled(draft.stored, runner: runner)))
        guard try await host(after: .nothing, in: adopted) == record.origin else {
            throw OperationsError(
                "Pacemaker would not keep \(record.name) on \(record.origin). End any drain or evacuation of that node (forewarn status), and check that the guest's storage is active there."
            )
        }
        let proof: ChangeProof = try ChangeProof(from: resources.cib, to: adopted, runner: runner)
        try await proof.requireNoDisruption()
        guard try await host(after: .crash(node: record.origin), in: adopted) ?? record.origin != record.origin else {
            throw OperationsError(
                "No other node would start \(record.name) after a crash of \(record.origin). Run forewarn doctor, and correct what it reports."
            )
        }
        try await proof.requireFailover(of: record.nodes)
    }

    private func host(after event: SchedulerRun.Event, in cib: CIBReading) async throws -> String? {
        try await SchedulerRun(event, on: cib, runner: runner).after.first { $0.resource == record.resource }?.node
    }
}
