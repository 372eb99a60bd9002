internal import Cluster

/// Brings a guest's UEFI variables and TPM state to the nodes that do not run it.
struct FirmwareCopy {
    let survey: GuestSurvey
    let files: [FirmwareFile]

    init(of definition: DomainText, survey: GuestSurvey, cib: CIBReading) async {
        self.survey = survey
        files = await FirmwareFile.unshared(of: [survey.name: definition], in: cib)[survey.name] ?? []
    }

    /// For a guest that is stopped: of each file, the copy that was written last.
    func addNewest(among nodes: [String], to targets: [String], plan: inout GuestPlan) async throws {
        for file in files {
            var times: [String: Double] = [:]
            for node in nodes { times[node] = try await survey.files(on: node).modified(file.path) }
            guard let source: String = times.max(by: { $0.value < $1.value })?.key else { continue }
            try await add([file], from: source, to: targets, replaces: true, plan: &plan)
        }
    }

    /// - Parameter replaces: false fills in only the missing copies, for a source that may not have the right state.
    func add(from source: String, to targets: [String], replaces: Bool, plan: inout GuestPlan) async throws {
        try await add(files, from: source, to: targets, replaces: replaces, plan: &plan)
    }

    private func add(
        _ files: [FirmwareFile], from source: String, to targets: [String], replaces: Bool, plan: inout GuestPlan
    ) async throws {
        for file in files {
            guard let content: [UInt8] = try await survey.files(on: source).read(file.path),
                content.contains(where: { $0 != 0 })
            else {
                continue
            }
            for target in targets where target != source {
                let old: [UInt8]? = try await survey.files(on: target).read(file.path)
                guard old == nil || replaces && old != content else { continue }
                plan.add(["\(target): copy the \(file.label) of \(survey.name) from \(source)"]) {
                    guard try await survey.hypervisor(on: target).domain(survey.name)?.isRunning != true else {
                        throw OperationsError("\(survey.name) has moved to \(target). Run the command again there.")
                    }
                    try await survey.files(on: target).write(content, to: file.path)
                }
            }
        }
    }
}
