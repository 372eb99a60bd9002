internal import HealthModel

/// Services that are down, and those that no other node could take over, as far as that shows without a simulation.
struct ServiceFaults {
    let cib: CIBReading
    let view: ClusterView

    var all: [Check] {
        let databases: [SuccessionFaults] = SuccessionRecord.all(in: cib).map {
            SuccessionFaults(record: $0, view: view)
        }
        let outages: [Check] = databases.compactMap(\.outage)
        let unprotected: [Check] = databases.filter { !graph.isExpendable($0.record.resource) }
            .compactMap(\.lackOfSuccessor)
        return outages + stopped + clones.filter { !outages.map(\.subject).contains($0.subject) } + unprotected
            + GaleraMajority(cib: cib, view: view).faults + blockedTakeovers + failedInstances
    }

    private var graph: ResourceGraph { cib.graph }
    private var causes: PlacementBlockers { PlacementBlockers(cib: cib, constraints: view.constraints) }

    /// Those for which the CIB shows why they start nowhere.
    private var stopped: [Check] {
        let down: [String] = view.unserved.map(\.id).removingDuplicates.filter { id in
            !view.resources.contains { $0.id == id && !$0.nodes.isEmpty }
        }
        guard !down.isEmpty else { return [] }
        let causes: PlacementBlockers = causes
        let drained: [NodeView] = view.nodes.filter {
            $0.standby && $0.standbyMark?.owner ?? StandbyMark.agentOwner != StandbyMark.agentOwner
        }
        return down.compactMap { id in
            let found: [PlacementBlockers.Blocker] = view.serving.flatMap { causes.blockers(of: id, on: $0.name) }
                .removingDuplicates
            guard !found.isEmpty else { return nil }
            // As after forewarn drain --allow-stop.
            let isPlanned: Bool =
                found.allSatisfy { $0.kind != .fault }
                && drained.contains { causes.blockers(of: id, on: $0.name).isEmpty }
            return Check(
                .resource, subject: id, affects: .both, isPlanned: isPlanned, "\(id) is not running",
                detail: found.prefix(5).map(\.text).joined(separator: "; "), remedy: .doctor,
                commands: found.flatMap(\.commands).removingDuplicates,
                awaits: CopyNeeds(cib).awaited(by: [id], view))
        }
    }

    /// A stopped instance of a clone is no workload, so these are not seen among the resources.
    private var clones: [Check] {
        cib.resources.topLevel.filter { $0.kind == .clone }.compactMap { clone in
            let id: String = clone.id
            let instances: [ResourceView] = view.resources.filter { $0.clone == id && !$0.isFenceDevice }
            guard !instances.isEmpty, instances.allSatisfy({ $0.managed && $0.isOff != true }) else { return nil }
            let running: Set<String> = Set(instances.filter { !$0.nodes.isEmpty }.map(\.id))
            if let down = instances.first(where: { !$0.isWorkload && !running.contains($0.id) }) {
                return Check(
                    .resource, subject: down.id, affects: .both, "\(down.id) is not running",
                    detail: reasons(for: [down.id]), remedy: "See crm_mon -1rf.")
            }
            guard !running.isEmpty, wantsPromotion(clone), graph.ticketed.isDisjoint(with: running),
                !instances.contains(where: { Role($0.role) == .promoted || $0.role == "Promoting" })
            else { return nil }
            return Check(
                .resource, subject: id, affects: .both, "\(id) has no promoted instance",
                detail: reasons(for: running.sorted()), remedy: "See crm_mon -1rfA.")
        }
    }

    /// Instances of plain clones that a failure keeps stopped, while the clone runs elsewhere.
    private var failedInstances: [Check] {
        let causes: PlacementBlockers = causes
        let suspects: [String] = view.serving.map(\.name).filter(causes.mayHaveFault)
        guard !suspects.isEmpty else { return [] }
        return cib.resources.topLevel.filter { $0.kind == .clone && !$0.isPromotable }.flatMap { clone in
            suspects.compactMap { node in
                for primitive in clone.primitives where !primitive.agent.isFenceDevice && !primitive.isDisabled {
                    let hosts: [String] = view.resources.filter { $0.id == primitive.id }.flatMap(\.nodes)
                    guard !hosts.isEmpty, !hosts.contains(node),
                        !causes.blockers(of: primitive.id, on: node).contains(where: { $0.kind == .intended }),
                        let failure: PlacementBlockers.Blocker = causes.failure(of: primitive, on: node)
                    else { continue }
                    return check(of: primitive, stoppedOn: node, by: failure)
                }
                return nil
            }
        }
    }

    /// An address that is bound to no service is there for a service that is meant to run on every node.
    private func check(of instance: Resource, stoppedOn node: String, by failure: PlacementBlockers.Blocker) -> Check {
        let ties: [ResourceUnits.Tie] = cib.units.ties.filter { $0.score >= Score.infinity }
        func isFree(_ unit: String) -> Bool {
            Set(reachedFrom: [unit]) { own in
                ties.compactMap { $0.dependent == own ? $0.primary : $0.primary == own ? $0.dependent : nil }
            }.allSatisfy { cib.units.primitives(of: $0).allSatisfy(\.agent.servesAddress) }
        }
        let address: Resource? = cib.resources.topLevel.first { unit in
            !unit.isCloned && !unit.primitives.isEmpty && isFree(unit.id)
                && view.resources.contains { cib.resources.isPart($0.id, of: unit.id) && $0.nodes == [node] }
        }
        guard let address, !instance.agent.servesClusterOnly else {
            return Check(
                .cloneInstance, subject: "\(node)/\(instance.id)", .degraded, affects: .both,
                "\(instance.id) is not running on \(node)",
                detail: failure.text, remedy: .doctor, commands: failure.commands)
        }
        let colocation: XMLTree = XMLTree(
            "rsc_colocation",
            [
                "id": "\(address.id)-with-\(instance.unit)", "rsc": address.id, "with-rsc": instance.unit,
                "score": "INFINITY",
            ])
        return Check(
            .cloneInstance, subject: "\(node)/\(instance.id)", affects: .both,
            "\(address.id) is on \(node), where \(instance.id) is not running",
            detail: "\(failure.text); no mandatory colocation keeps the address with a working instance",
            remedy: .doctor,
            commands: [LocalNeeds.creation(of: colocation)] + failure.commands)
    }

    private func reasons(for ids: [String]) -> String? {
        let reasons: [String] = cib.exitReasons(of: ids)
        return reasons.isEmpty ? nil : reasons.prefix(3).joined(separator: "; ")
    }

    private func wantsPromotion(_ clone: Resource) -> Bool {
        clone.isPromotable && clone.promotedMax != 0
            && !clone.primitives.contains { Role($0.meta["target-role"]) == .unpromoted }
    }

    private var blockedTakeovers: [Check] {
        let causes: PlacementBlockers = causes
        let serving: [String] = view.serving.map(\.name)
        let workload: Set<String> = Set(view.resources.filter(\.isWorkload).map(\.id))
        let hasBan: Bool = view.constraints.contains { $0.kind == .ban && !workload.isDisjoint(with: $0.resources) }
        guard serving.count > 1, hasBan || serving.contains(where: causes.mayHaveFault) else { return [] }
        return serving.compactMap { node in
            for resource in view.resources where !resource.isFenceDevice && resource.nodes == [node] {
                let runsElsewhere: Bool = view.resources.contains {
                    $0.id == resource.id && $0.nodes.contains { $0 != node }
                }
                guard !runsElsewhere else { continue }
                let found: [[PlacementBlockers.Blocker]] = serving.filter { $0 != node }.map {
                    causes.blockers(of: resource.id, on: $0)
                }
                guard !found.contains(where: \.isEmpty), !graph.isExpendable(resource.id),
                    let fault = found.joined().first(where: { $0.kind == .fault }) ?? found.joined().first
                else { continue }
                return Check(
                    .crash, subject: node, affects: .both, "\(resource.id) cannot fail over from \(node)",
                    detail: fault.text,
                    remedy: .doctor, commands: fault.commands,
                    awaits: CopyNeeds(cib).awaited(by: [resource.id], view))
            }
            return nil
        }
    }
}
