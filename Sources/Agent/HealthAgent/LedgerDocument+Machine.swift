package import AgentAPI
package import AgentCore
internal import HealthModel
internal import HealthPolicy

extension LedgerDocument {
    package init(_ machine: AgentStateMachine, wall: Double) {
        let ledger: DecisionLedger = machine.ledger
        self.init(
            node: machine.node, mode: machine.mode, wall: Int64(wall),
            entries: ledger.entries.map(\.document), withoutMove: ledger.withoutMove.map(\.document),
            rules: ledger.tallies.sorted { $0.key < $1.key }.map { rule, tally in
                LedgerDocument.Rule(
                    rule: rule, right: tally.right, wrong: tally.wrong, precision: tally.precision)
            }, waiting: ledger.waiting?.number, forgotten: ledger.forgotten, forgottenUntil: ledger.forgottenUntil)
    }
}

extension DecisionLedger.Entry {
    fileprivate var document: LedgerDocument.Entry {
        let isUnderWay: Bool = isUnfinished == true && outcome == ActionOutcome.Status.confirmed.rawValue
        var entry: LedgerDocument.Entry = LedgerDocument.Entry(
            number: number, wall: wall, causes: causes, rules: rules, value: value, carriedOut: carriedOut,
            outcome: isUnderWay ? ActionOutcome.Status.unconfirmed.rawValue : outcome,
            verdict: verdict?.rawValue, rung: grounds?.rung.rawValue, evidence: grounds?.evidence,
            gate: grounds?.gate, stoppedBy: grounds?.stoppedBy, follows: follows, unfinished: isUnfinished)
        (entry.wasEmpty, entry.underWay) = (wasEmpty, isUnderWay ? true : nil)
        return entry
    }
}
