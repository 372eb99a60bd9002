internal import DeviceEvents
internal import HealthModel
internal import LinuxAccess
package import ProbeRuntime
internal import ReportFormats

/// Errors of memory, processors and PCI Express as the kernel counts them, and rasdaemon's record. Needs no right.
///
/// The kernel raises no event for a corrected error, so the counters are looked at: seldom while they stand still.
package actor MemorySense: Sense {
    package nonisolated let name = "memory"
    package nonisolated let source: String
    private let executor = QueueExecutor(label: "forewarn.memory")
    package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    private let sys: String
    private let pci: PCIErrors
    private let throttling: ProcessorThrottling
    private let checks: MachineChecks
    private let isolation: DeviceIsolation?
    private var record: RasRecord?
    private var hasRecord = false
    private var looksWithoutRecord = 0
    private static let looksPerSearch = 10
    private var devices: [PCIErrors.Device]?
    private var processors: [ProcessorThrottling.Processor] = []
    private var memory = ChangeMemory()
    private var interval: AdaptiveInterval

    /// What it hands to processes of their own.
    package static let reads: [any DeviceRead.Type] = [RecordRead.self]

    /// - Parameter isolation: nil: the record is read in this process.
    package init(_ configuration: MemoryConfiguration = MemoryConfiguration(), isolation: DeviceIsolation? = nil) {
        self.isolation = isolation
        source = "\(configuration.sys)/devices/system/edac"
        sys = configuration.sys
        pci = PCIErrors(sys: configuration.sys)
        throttling = ProcessorThrottling(sys: configuration.sys)
        checks = MachineChecks(sys: configuration.sys, proc: configuration.proc)
        record = configuration.rasDatabase.map(RasRecord.init)
        interval = AdaptiveInterval(shortest: configuration.shortest, longest: configuration.longest)
    }

    package func read(_ request: SenseRequest) async -> SenseResult {
        if request == .sweep || devices == nil {
            devices = pci.devices()
            processors = throttling.processors()
        }
        let known = devices ?? []
        var measurements: [Measurement] = []
        var isSweep = true
        var outcome = ProbeOutcome.complete
        if case .devices(let names) = request {
            isSweep = false
            measurements = known.filter { names.contains($0.address) }.compactMap { $0.read() }
            if names.contains(where: { !$0.contains(":") }) { measurements += MemoryControllers.read(sys: sys) }
        } else {
            measurements = MemoryControllers.read(sys: sys) + known.compactMap { $0.read() }
            measurements += ProcessorThrottling.read(processors)
            if let checks = checks.read() { measurements.append(checks) }
            if let record = await readRecord(isSweep: request == .sweep, &outcome) { measurements.append(record) }
        }
        // Without a complete pass the node's health is unknown, so the next one is not put off.
        let isRestless = memory.update(measurements, isWhole: isSweep) || outcome != .complete
        return SenseResult(
            outcome: outcome, readings: measurements.map { .measurement($0) }, sweep: isSweep,
            next: interval.next(isRestless: isRestless), nextWithin: interval.within)
    }

    /// Most nodes have none, and then no process is started for it at every look.
    private func readRecord(isSweep: Bool, _ outcome: inout ProbeOutcome) async -> Measurement? {
        guard let record, isSweep || looksWithoutRecord.isMultiple(of: Self.looksPerSearch) else {
            looksWithoutRecord += 1
            return nil
        }
        let read = RecordRead(record: record)
        switch await isolation?.ask(read) ?? .success(read.answer()) {
        case .success(let answer):
            self.record = answer.record
            looksWithoutRecord = answer.measurement == nil && isolation != nil ? 1 : 0
            hasRecord = answer.measurement != nil
            return answer.measurement
        case .failure(let silence):
            looksWithoutRecord = 0
            if hasRecord { return record.failed(.silent, silence.sentence) }
            // No component: what never was there must not go missing afterwards.
            outcome = ProbeOutcome(status: .partial, code: "timeout", message: silence.sentence)
            return nil
        }
    }

    package nonisolated func wakes() -> AsyncStream<SenseWake> {
        let signals = DeviceMonitor.signals(subsystems: ["edac", "pci"])
        return AsyncStream { continuation in
            let task = Task {
                for await signal in signals {
                    if let wake = MemorySense.wake(for: signal) { continuation.yield(wake) }
                }
                continuation.finish()
            }
            continuation.onTermination = { _ in task.cancel() }
        }
    }

    /// A device that came or went changes what there is. A change of a PCI device is the recovery from an error
    /// (Documentation/PCI/pci-error-recovery.rst): its counters are news.
    nonisolated static func wake(for signal: DeviceSignal) -> SenseWake? {
        switch signal {
        case .rescan, .event(.add, _), .event(.remove, _): .rescan
        case .event(.change, let record): .devices([record.name])
        case .event: nil
        }
    }
}
