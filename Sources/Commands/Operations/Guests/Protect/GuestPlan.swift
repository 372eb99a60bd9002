/// Steps that are shown first and carried out after a confirmation. After an interruption, a new plan has the rest.
struct GuestPlan {
    var notes: [String] = []
    /// What the simulation showed.
    var proof: String?
    var next: String?
    /// It changes the running guest, whose definition has to follow on every node.
    var changesGuest: Bool = false
    /// A long wait, after which a new plan has the rest.
    var wait: (() async throws -> Void)?
    private(set) var lines: [String] = []
    private var actions: [() async throws -> Void] = []

    mutating func add(_ descriptions: [String], action: @escaping () async throws -> Void) {
        lines += descriptions
        actions.append(action)
    }

    mutating func add(_ other: GuestPlan) {
        lines += other.lines
        actions += other.actions
    }

    func apply() async throws {
        for action in actions { try await action() }
    }

    /// - Returns: whether it was accepted.
    @discardableResult func offer(on console: Console, applies: Bool) async throws -> Bool {
        console.list("Plan:", lines)
        for note in notes { console.say(note, label: "Note: ") }
        if lines.isEmpty {
            console.say("Nothing to change.")
        } else {
            if let proof { console.say(proof, label: "Simulated: ") }
            guard applies || console.confirms("Apply this plan?") else {
                console.say("The plan was not applied. Add --apply to apply it.")
                return false
            }
            try await apply()
            console.say("Applied.")
        }
        if let next { console.say(next, label: "Next: ") }
        return true
    }
}
