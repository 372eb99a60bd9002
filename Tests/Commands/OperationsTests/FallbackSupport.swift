import Cluster
import LinuxAccess
import Testing

@testable import Operations

extension SavedPair {
    private static let afterSetup: Task<[UInt8], any Error> = Task {
        let pair: SavedPair = try await SavedPair(service)
        for letter in ["a", "b"] { try await pair.setUp(on: letter) }
        return try TextFile.read(pair.path)
    }

    /// Set up, with only its BMCs.
    static func enrolled() async throws -> SavedPair { try SavedPair(document: await afterSetup.value) }

    func fencing() throws -> FencingConfiguration { FencingConfiguration(try read(), hasQuorumDevice: true) }

    func facts() throws -> SetupPlan.Facts {
        SetupPlan.Facts(
            local: "node-a", peers: try read().memberNames.filter { $0 != "node-a" }, report: NodeReport(uuid: nil))
    }

    @discardableResult
    func rerun(_ edit: (inout SetupPlan.Facts) throws -> Void) async throws -> [String] {
        var facts: SetupPlan.Facts = try facts()
        try edit(&facts)
        let plan: SetupPlan = try await PairSetup.provenPlan(for: read(), facts: facts, runner: self)
        if !plan.draft.steps.isEmpty {
            try await ClusterAccess(runner: self).change(from: read(), to: plan.draft.tree)
            try await shell("settle")
        }
        return plan.draft.steps
    }

    func levels(of node: String = "node-a") throws -> String {
        try fencing().usableLevels(for: node).map { $0.map(\.id).joined(separator: "+") }.joined(separator: " ")
    }
}

func expectError(_ words: String, at place: SourceLocation = #_sourceLocation, _ body: () async throws -> Any) async {
    do {
        _ = try await body()
        Issue.record("no error with '\(words)'", sourceLocation: place)
    } catch {
        if !"\(error)".contains(words) { Issue.record("'\(error)' lacks '\(words)'", sourceLocation: place) }
    }
}
