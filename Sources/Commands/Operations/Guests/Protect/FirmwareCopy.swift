internal import Cluster

/// Brings a guest's UEFI variables and TPM state to the nodes that do not run it.
struct FirmwareCopy {
    let survey: GuestSurvey
    let files: [FirmwareFile]

    init(of definition: DomainText, survey: GuestSurvey, cib: CIBReading) async {
        self.survey = survey
        files = await FirmwareFile.unshared(of: [survey.name: definition], in: cib)[survey.name] ?? []
    }

    /// For a guest that is stopped: of each file, the copy that was written last among those from which no other has grown.
    func addNewest(among nodes: [String], to targets: [String], plan: inout GuestPlan) async throws {
        for file in files {
            var states: [String: FirmwareState] = [:]
            for node in nodes { states[node] = try await FirmwareState(of: file, in: survey.files(on: node)) }
            var times: [String: Double] = [:]
            for (node, state) in states
            where !states.values.contains(where: { $0.descends(from: state) && !state.descends(from: $0) }) {
                times[node] = try await survey.files(on: node).modified(file.path)
            }
            guard let source: String = times.max(by: { $0.value < $1.value })?.key else { continue }
            try await add(file, from: source, to: targets, plan: &plan)
        }
    }

    func add(from source: String, to targets: [String], plan: inout GuestPlan) async throws {
        for file in files { try await add(file, from: source, to: targets, plan: &plan) }
    }

    private func add(_ file: FirmwareFile, from source: String, to targets: [String], plan: inout GuestPlan)
        async throws
    {
        guard let state: FirmwareState = try await FirmwareState(of: file, in: survey.files(on: source)) else { return }
        for target in targets where target != source {
            let old: FirmwareState? = try await FirmwareState(of: file, in: survey.files(on: target))
            guard old?.content != state.content else { continue }
            if let old, !state.descends(from: old) {
                plan.notes.append(
                    "The \(file.label) on \(target) may have keys or boot entries that \(source) lacks. That copy is kept in \(file.path)\(FirmwareState.diverged)."
                )
            }
            plan.add(["\(target): copy the \(file.label) of \(survey.name) from \(source)"]) {
                guard try await survey.hypervisor(on: target).domain(survey.name)?.isRunning != true else {
                    throw OperationsError("\(survey.name) has moved to \(target). Run the command again there.")
                }
                try await state.record(in: survey.files(on: source))
                try await state.copy(to: survey.files(on: target), over: old)
            }
        }
    }
}
