package import HealthModel

/// What the running kernel has reported about a device.
package struct KernelFault: Equatable, Sendable {
    package let kind: ComponentKind
    /// What the message calls the device, most exact first: "sda", "ata3", "scsi 0:0:9:0", "eth0", "0000:3b:00.0", "mpt3sas_cm0".
    package let names: [String]
    package let counter: QuantityName
    /// A healthy device logs this too, when it is attached.
    package let isAlsoRoutine: Bool
    package let message: String
}

/// Finds faults in the running kernel's messages, by the same parsers that read a saved log.
package struct KernelFaultReader {
    /// These quote a name that any user can choose, or a packet.
    private static let quoting: PhraseSet = PhraseSet([
        "audit", "segfault at", "traps: ", "Comm: ", "comm ", "task:", "task=", "INFO: task ", "Killed process",
        "oom-kill", "oom_reaper", " OUT=",
    ])

    private var context: KernelLogContext = KernelLogContext()
    /// How many sections of the open firmware record have been dealt with.
    private var settledSections: Int = 0

    package init() {}

    package mutating func faults(in message: Bytes) -> [KernelFault] {
        guard let line: KernelLine = KernelLine(message), !Self.quoting.occurs(in: message) else { return [] }
        if FirmwareRecord.isNumbered(line) { return faults(inRecordWith: line) }
        var report: KernelLogReport = KernelLogReport()
        (report.isLive, report.context) = (true, context)
        if !KernelGPUs.read(line, into: &report), !KernelCardHeat.read(line, into: &report),
            !KernelSign.read(line, into: &report)
        {
            KernelDrives.read(line, into: &report)
            KernelLinks.read(line, into: &report)
            KernelMemory.read(line, into: &report)
        }
        context = report.context
        // A command that the device rejects, or that another node's reservation blocks, is no fault.
        guard !line.hasAny("hostbyte=did_ok", "critical nexus error", "buffer i/o error", "fake tx hang"),
            let part: Measurement = report.parts.last, let counter: QuantityName = Self.counter(of: part, in: line)
        else { return [] }
        let kind: ComponentKind = part.component.kind
        let address: [String] = line.busAddress.map { [$0] } ?? []
        let names: [String] =
            kind == .storageController
            ? address + [String(line.text.prefix { $0 != ":" }), part.component.id]
            : [part.component.id] + (kind == .pciDevice ? [] : address)
        let isAlsoRoutine: Bool = line.hasAny("sending diag reset", "power-on or device reset occurred")
        return [
            KernelFault(kind: kind, names: names, counter: counter, isAlsoRoutine: isAlsoRoutine, message: line.text)
        ]
    }

    package var awaitsName: Bool {
        context.record?.sections.dropFirst(settledSections).contains { $0.kind != nil } == true
    }

    /// Nothing marks the end of a firmware record. Call this to stop waiting for the name of its last part.
    package mutating func finish() -> [KernelFault] {
        settle(upTo: context.record?.sections.lastIndex { $0.kind != nil }.map { $0 + 1 } ?? 0)
    }

    private mutating func faults(inRecordWith line: KernelLine) -> [KernelFault] {
        var faults: [KernelFault] = []
        if context.record?.add(line) != true {
            faults = finish()
            (context.record, settledSections) = (FirmwareRecord(), 0)
            _ = context.record?.add(line)
        }
        let sections: [FirmwareRecord.Section] = context.record?.sections ?? []
        let isNamed: Bool = sections.last?.kind != nil && sections.last?.name != nil
        return faults + settle(upTo: sections.count - (isNamed ? 0 : 1))
    }

    private mutating func settle(upTo end: Int) -> [KernelFault] {
        guard end > settledSections, let record: FirmwareRecord = context.record else { return [] }
        defer { settledSections = end }
        return record.sections[settledSections..<end].compactMap { section in
            guard let kind: ComponentKind = section.kind, section.isCorrected || section.isUncorrected else {
                return nil
            }
            let grave: QuantityName = kind == .memory ? .kernelFailures : .kernelFaults
            return KernelFault(
                kind: kind, names: [section.label],
                counter: section.isCorrected ? .kernelCorrectedErrors : grave, isAlsoRoutine: false,
                message: "\(section.line.text) (\(section.severity))")
        }
    }

    private static func counter(of part: Measurement, in line: KernelLine) -> QuantityName? {
        switch part.component.kind {
        case _ where part[.overheatEvents] != nil: .overheatEvents
        // The memory probe reads the counts of corrected errors.
        case .memory where part[.uncorrectedErrors] != nil && line.has("edac mc") && line.has(" ue "): .kernelFailures
        case .gpu: part.quantities.first?.name
        case .drive where part.says(.kernelMediumError): .kernelMediumErrors
        case .drive where part.says(.smartFailed): .kernelFaults
        case .drive where line.has(" error, dev "): .kernelIOErrors
        case .drive: .kernelResets
        case .storageController: part.says(.reportedCritical) ? .kernelFaults : .kernelResets
        case .nic where part[.transmitTimeouts] != nil: .transmitHangs
        case .nic where part.says(.deviceFailed) || part.says(.reportedWarning): .kernelFaults
        case .pciDevice where part[.correctedErrors] != nil: .kernelCorrectedErrors
        case .pciDevice where !part.quantities.isEmpty: .kernelFaults
        default: nil
        }
    }
}
