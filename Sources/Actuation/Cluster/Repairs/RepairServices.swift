internal import HealthModel
internal import Logging

/// Root's services for the way back after an incident. It reads their state, and starts them when the daemon has decided so.
struct RepairServices: Sendable {
    private let cluster: ClusterAccess
    private let rejoin: ServiceSignal
    private let examination: ServiceSignal

    init(runner: any CommandRunner, socket: String, logger: Logger) {
        cluster = ClusterAccess(runner: runner)
        rejoin = ServiceSignal("rejoin", besideSocket: socket, logger: logger)
        examination = ServiceSignal("check-fenced", besideSocket: socket, logger: logger)
    }

    /// Changes when one of them starts or ends.
    var state: String {
        [rejoin.state, examination.state] == [.idle, .idle] ? "" : "\(rejoin.state) \(examination.state)"
    }

    func facts(_ view: ClusterView, _ cib: CIBReading) -> RepairFacts {
        let (copies, own): (CopyNeeds, [String: String]) = (CopyNeeds(cib), cib.transientAttributes(of: view.localNode))
        var facts: RepairFacts = RepairFacts()
        (facts.rejoin, facts.examination) = (rejoin.state, examination.state)
        facts.needs = copies.on(view.localNode).filter(\.isAutomatic).map(\.resource)
        facts.areCopiesRepaired = copies.areRepaired(on: view.localNode)
        facts.isRejoinRequested = own[RejoinRecord.requestAttribute] != nil
        for node in view.peers {
            guard let report: CrashReport = node.crash,
                own[CrashReport.attribute(about: node.name)] == report.attributeValue
            else { continue }
            facts.reported.append(node.name)
            facts.restartedAt[node.name] = cib.lastRestart(of: node.name)
            if !OverwrittenCopies.warnings(about: node.name, in: cib).isEmpty { facts.overwritten.append(node.name) }
        }
        return facts
    }

    /// - Returns: what was done, as a sentence.
    func perform(_ repair: Repair, as local: String) async throws(ClusterError) -> String {
        switch repair {
        case .rejoin(let record):
            try await cluster.setTransient(RejoinRecord.attribute, to: record.attributeValue, of: local)
            try rejoin.request()
            return "Started forewarn-rejoin.service."
        case .recordRejoin(let record):
            rejoin.withdraw()
            let cib: CIBReading = try await cluster.read()
            if record?.state == .failed {
                try await cluster.publish(RejoinRecord.requestAttribute, as: "", of: local, in: cib)
            }
            try await cluster.publish(RejoinRecord.attribute, as: record?.attributeValue ?? "", of: local, in: cib)
            return record?.text ?? "Deleted the record of the last rejoin."
        case .examine(let node, let report), .restart(let node, let report):
            try await publish(report, of: node, as: local)
            try examination.request()
            return "Started forewarn-check-fenced.service."
        case .recordCrash(let node, let report):
            try await publish(report, of: node, as: local)
            return report.text
        }
    }

    private func publish(_ report: CrashReport, of node: String, as local: String) async throws(ClusterError) {
        guard PlainWord.holds(node, limit: 255) else {
            throw ClusterError(.badRequest, "That is not the name of a node.")
        }
        try await cluster.setTransient(CrashReport.attribute(about: node), to: report.attributeValue, of: local)
    }
}
