/// The kernel's request counters of one drive, summed over its block devices (Documentation/block/stat.rst).
package struct RequestCounters: Equatable, Sendable {
    /// The content of a file of /sys/class/block/DEVICE; nil if it cannot be read.
    package typealias Source = (_ device: String, _ file: String) -> [UInt8]?

    package struct Direction: Equatable, Sendable {
        package var completed: Double
        package var inFlight: Double

        package init(completed: Double = 0, inFlight: Double = 0) {
            (self.completed, self.inFlight) = (completed, inFlight)
        }
    }

    package var reads: Direction = Direction()
    /// With discards and flushes, which the kernel counts as writes while they are in flight.
    package var writes: Direction = Direction()
    package var discards: Double = 0
    package var sectors: Double = 0
    package var busyMilliseconds: Double = 0

    package init() {}

    /// nil if one of the devices is gone.
    package init?(of devices: [String], from read: Source) {
        func numbers(_ device: String, _ file: String) -> [Double] {
            (read(device, file) ?? []).split { $0 <= UInt8(ascii: " ") }
                .compactMap { UInt64(String(decoding: $0, as: UTF8.self)).map { Double($0) } }
        }
        for device in devices {
            let stat: [Double] = numbers(device, "stat")
            guard stat.count >= 11 else { return nil }
            let discarded: Double = stat.count > 11 ? stat[11] : 0
            reads.completed += stat[0]
            writes.completed += stat[4] + discarded
            discards += discarded
            sectors += stat[2] + stat[6]
            busyMilliseconds += stat[9]
            guard stat[8] > 0, case let inFlight = numbers(device, "inflight"), inFlight.count == 2 else { continue }
            reads.inFlight += inFlight[0]
            writes.inFlight += inFlight[1]
        }
    }

    package var completed: Double { reads.completed + writes.completed }
}
