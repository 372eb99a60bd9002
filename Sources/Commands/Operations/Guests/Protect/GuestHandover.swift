internal import Cluster
internal import HealthModel

/// Passes a guest from libvirt to the cluster. After every step at most one of them can start it: the resource stays
/// unmanaged until no node's libvirt defines the guest.
struct GuestHandover {
    let resources: GuestResources
    let survey: GuestSurvey
    let cluster: ClusterAccess

    private var id: String { resources.record.resource }

    func add(to plan: inout GuestPlan) throws {
        // It would stand in for the probe that finds the guest.
        guard !resources.cib.tree.descendants("lrm_resource").contains(where: { $0["id"] == id }) else {
            throw OperationsError(
                "Pacemaker remembers an earlier resource \(id). Run crm_resource --refresh --resource \(id), then this command again."
            )
        }
        survey.addEndOfAutostart(to: &plan)
        plan.add(resources.steps) {
            var tree: XMLTree = try resources.added(isManaged: false)
            // Recorded by the first check instead, the disks would invalidate the plan of the next command.
            let file: DomainText = try DomainText(GuestFiles.text(GuestFiles(name: survey.name).definition) ?? "")
            let cib: CIBReading = try CIBReading(tree)
            for guest in ManagedGuest.all(in: cib) where guest.id == id {
                var record: DiskRecord = DiskRecord(of: guest, in: cib)
                record.domain = survey.name
                record.disks = DomainHardware((try await survey.liveDefinition() ?? file).xml).disks
                tree = record.written(to: tree)
            }
            try await cluster.change(from: resources.cib, to: tree)
        }
        survey.addUndefining(to: &plan)
        plan.add([], action: manage)
        plan.add([], action: finishStart)
        plan.add([], action: requestChecks)
    }

    /// For a guest whose resource exists.
    func addRemainder(to plan: inout GuestPlan) {
        survey.addUndefining(to: &plan)
        if !resources.isHandedOver {
            plan.add(["\(id): let the cluster manage it"]) {
                // Somebody may have started the guest since Pacemaker last looked.
                try await cluster.refresh(id)
                try await manage()
            }
        }
        if resources.withoutFirstStart(resources.cib.stored) != resources.cib.stored {
            plan.add(["\(resources.firstStart): remove"], action: finishStart)
        }
    }

    /// Has each node's actuator start `forewarn check-host`. Until then, the digests of replaced files must not count.
    func requestChecks() async throws {
        let cib: CIBReading = try await cluster.read()
        for node in cib.onlineMembers {
            var checks: GuestChecks = GuestChecks(of: node, in: cib)
            checks.entries[id]?.sections = []
            try await cluster.publish(GuestChecks.attribute, as: checks.text, of: node, in: cib)
        }
        for node in cib.onlineMembers {
            try await cluster.setTransient(GuestChecks.request, to: "\(UInt32.random(in: 0 ... .max))", of: node)
        }
    }

    private func manage() async throws {
        let current: CIBReading = try await cluster.read()
        try await cluster.change(from: current, to: resources.managing(current.stored))
    }

    private func finishStart() async throws {
        var isStarted: Bool = false
        // The cluster can be idle between DRBD's start and its first promotion score.
        for pause in [1, 5, 15, 30] where !isStarted {
            try await Task.sleep(for: .seconds(pause))
            if try await !cluster.waitUntilIdle(seconds: 300) {
                Console().say("Pacemaker still has pending actions; see crm_mon -1rf.")
            }
            isStarted = try await SchedulerRun(.nothing, on: cluster.read(), runner: cluster.runner).before.contains {
                $0.resource == id && $0.node != nil
            }
        }
        let current: CIBReading = try await cluster.read()
        try await cluster.change(from: current, to: resources.withoutFirstStart(current.stored))
        guard isStarted else {
            throw OperationsError(
                "\(survey.name) is in the cluster, but has not started. See crm_mon -1rf, or run forewarn protect vm \(survey.name) --undo."
            )
        }
    }
}
