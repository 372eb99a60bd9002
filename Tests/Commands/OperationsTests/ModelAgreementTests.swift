import ClusterModel
import HealthModel
import Testing

@testable import Cluster
@testable import Operations

/// The model that the scenarios and the simulation use places services as the real planner and `crm_simulate` do.
@Suite struct ModelAgreementTests {
    enum Step: Sendable {
        case level(HealthLevel, String, MoveLimits = MoveLimits())
        case upkeep(String)
        case drain(String, MoveLimits? = nil)
        case undrain(String)
        case crash(String)
        case boot(String)
        case promotion(String, Int)
    }

    struct Case: Sendable, CustomTestStringConvertible {
        let testDescription: String
        var nodes = ["a", "b"]
        var services = [service("app")]
        let steps: [Step]
    }

    private static func service(_ id: String, _ change: (inout ClusterModel.Service) -> Void = { _ in })
        -> ClusterModel.Service
    {
        var service = ClusterModel.Service(id, on: "a")
        change(&service)
        return service
    }

    private static let database = service("db") {
        ($0.kind, $0.instances, $0.promotionScores) = (.promotable, ["a", "b"], ["a": 1000, "b": 100])
    }
    private static let guest = service("vm") { $0.guest = GuestView(resource: "vm", migrationTimeout: .seconds(60)) }
    private static let backAndForth: [Step] = [
        .level(.evacuate, "a"), .upkeep("a"), .level(.evacuate, "b"), .level(.urgent, "b"), .level(.evacuate, "b"),
        .level(.urgent, "a"), .level(.observe, "b"), .level(.observe, "a"),
    ]
    private static let targetLost: [Step] = [
        .level(.evacuate, "a"), .upkeep("a"), .crash("b"), .level(.avoid, "a"), .boot("b"),
    ]

    static let cases: [Case] =
        [
            Case(
                testDescription: "back and forth", services: [service("app"), guest],
                steps: backAndForth),
            Case(testDescription: "target lost", steps: targetLost),
            Case(
                testDescription: "bound and banned",
                services: [
                    service("app"), service("sticky") { $0.stickiness = ClusterModel.infinity },
                    service("bound") { $0.prefers = ["a": "bind"] }, service("pinned") { $0.bans = ["b": "ban"] },
                ], steps: [.level(.evacuate, "a"), .drain("a"), .undrain("a")]),
            Case(
                testDescription: "database", services: [database],
                steps: [
                    .promotion("b", -1), .level(.evacuate, "a"), .level(.observe, "a"), .promotion("b", 100),
                    .level(.evacuate, "a"), .promotion("b", 1000), .promotion("a", 100), .upkeep("a"),
                    .level(.observe, "a"), .crash("b"),
                ]),
            Case(
                testDescription: "no stickiness", services: [service("app") { $0.stickiness = 0 }],
                steps: [.level(.evacuate, "a"), .upkeep("a"), .level(.observe, "a"), .drain("b"), .undrain("b")]),
            Case(
                testDescription: "three nodes with limits", nodes: ["a", "b", "c"], services: [service("app"), guest],
                steps: [
                    .level(.evacuate, "a", MoveLimits(avoided: ["b"], barred: ["vm": ["c"]])), .upkeep("a"),
                    .level(.urgent, "c", MoveLimits(avoided: ["a"])), .level(.urgent, "b", MoveLimits(excluded: ["c"])),
                ]),
            Case(
                testDescription: "three nodes drained", nodes: ["a", "b", "c"],
                services: [service("app"), service("web")],
                steps: [.drain("a", MoveLimits(avoided: ["b"])), .undrain("a"), .crash("c")]),
        ]

    @Test(arguments: cases) func theModelPlacesAsPacemakerDoes(_ story: Case) async throws {
        var model = ClusterModel(nodes: story.nodes.map(ClusterModel.Node.init))
        model.services = story.services
        let real = try await start(&model)
        for (index, step) in story.steps.enumerated() {
            try await take(step, &model, real)
            model.settle()
            let places = model.services.compactMap { service in service.at.map { "\(service.id)@\($0)" } }
            try #require(try await real.places().sorted() == places.sorted(), "after step \(index + 1), \(step)")
        }
    }

    private func take(_ step: Step, _ model: inout ClusterModel, _ real: SavedPair) async throws {
        let mark = StandbyMark(owner: "user.root", reason: "test", since: 1, until: nil, id: "drain")
        switch step {
        case .level(let level, let node, let limits):
            _ = model.perform(
                level.isEvacuation ? .move(level: level) : .publish(level: level), by: node, limits: limits)
            try await real.carryOut(
                level.isEvacuation
                    ? .move(node: node, level: level, limits: limits) : .publish(node: node, level: level))
            try real.set(HealthLevel.attribute, "\(level)", on: node)
        case .upkeep(let node):
            _ = model.perform(.updatePreferences, by: node)
            try await real.carryOut(.preferences(node: node))
        case .drain(let node, let limits):
            _ = model.perform(.standby(node: node, mark: mark), by: node, limits: limits)
            if let limits { try await real.carryOut(.limitedStandby(node: node, limits: limits)) }
            try await real.shell("crm_attribute -N \(node) -n standby -v on")
        case .undrain(let node):
            _ = model.perform(.liftStandby(node: node, markID: mark.id), by: node)
            if model.nodes.count > 2 { #expect(await DrainPreferences.remove(from: node, runner: real) == nil) }
            try await real.shell("crm_attribute -N \(node) -n standby -D")
        case .crash(let node):
            model.remove(node)
            try await real.shell("settle --node-fail \(node)")
            // As fencing does. crm_simulate keeps the history, and would find the service active on a node that returns.
            try await real.shell("cibadmin --delete --xpath \"//node_state[@uname='\(node)']/lrm\"")
        case .boot(let node):
            model[node]?.online = true
            try await real.shell("settle --node-up \(node)")
        case .promotion(let node, let score):
            model.services[0].promotionScores[node] = score
            try real.set("master-db", "\(score)", on: node)
        }
        try await real.shell("settle")
    }

    /// Everything starts on a; then the others join.
    private func start(_ model: inout ClusterModel) async throws -> SavedPair {
        func set(_ kind: String, _ id: String, _ values: [String: String]) -> String {
            "<\(kind) id='\(id)'>" + values.map { "<nvpair id='\(id)-\($0)' name='\($0)' value='\($1)'/>" }.joined()
                + "</\(kind)>"
        }
        let resources = model.services.map { service in
            let agent =
                service.guest != nil
                ? "heartbeat' type='VirtualDomain"
                : service.kind == .promotable ? "pacemaker' type='Stateful" : "pacemaker' type='Dummy"
            let meta = ["resource-stickiness": "\(service.stickiness)", "allow-migrate": "\(service.guest != nil)"]
            let primitive =
                "<primitive id='\(service.id)' class='ocf' provider='\(agent)'>\(set("meta_attributes", "\(service.id)-meta", meta))</primitive>"
            return service.kind == .primitive
                ? primitive
                : "<clone id='db-clone'>\(set("meta_attributes", "roles", ["promotable": "true"]))\(primitive)</clone>"
        }
        let locations = model.services.flatMap { service in
            [(service.bans, "-INFINITY"), (service.prefers, "INFINITY")].flatMap { nodes, score in
                nodes.map { "<rsc_location id='\($1)' rsc='\(service.id)' node='\($0)' score='\(score)'/>" }
            }
        }
        let options = ["stonith-enabled": "false"]
        let text = """
            <cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"
            have-quorum="1" dc-uuid="1"><configuration><crm_config>\(set("cluster_property_set", "options", options))</crm_config>
            <nodes>\(model.nodes.enumerated().map { "<node id='\($0 + 1)' uname='\($1.name)'/>" }.joined())</nodes>
            <resources>\(resources.joined())</resources><constraints>\(locations.joined())</constraints>
            </configuration><status/></cib>
            """
        let real = try SavedPair(document: Array(text.utf8))
        let others = model.nodes.dropFirst().map(\.name)
        try await real.shell(
            "settle -u a \(others.map { "-d \($0)" }.joined(separator: " ")); settle \(others.map { "-u \($0)" }.joined(separator: " "))"
        )
        for node in model.nodes.map(\.name) {
            model[node]?.transient = AttributeReading(.observe)
            try real.set(HealthLevel.attribute, "0", on: node)
            if let score = model.services[0].promotionScores[node] { try real.set("master-db", "\(score)", on: node) }
        }
        try await real.shell("settle")
        return real
    }
}
