internal import HealthModel
internal import LinuxAccess

/// The server and its memory modules, as the kernel and udev export them from SMBIOS.
enum SMBIOSParts {
    /// - Parameter properties: udev's properties of the device dmi/id.
    static func all(sys: String, properties: [String: String]) -> [Part] {
        func field(_ name: String) -> String? { KernelFile.line("\(sys)/class/dmi/id/\(name)", limit: 64) }
        let server: Part = Part(
            location: Part.server, vendor: field("sys_vendor"), model: field("product_name"),
            serial: field("product_serial"),
            firmware: field("bios_version"))
        let modules: [Part] = (0..<128).compactMap { slot in
            func value(_ name: String) -> String? {
                properties["MEMORY_DEVICE_\(slot)_\(name)"].map { Printable.clean($0, limit: 64) }
            }
            guard let bytes: UInt64 = value("SIZE").flatMap(UInt64.init), bytes > 0 else { return nil }
            return Part(
                location: value("LOCATOR"), vendor: value("MANUFACTURER"),
                model: (bytes < 1 << 30 ? "\(bytes >> 20) MiB " : "\(bytes >> 30) GiB ") + (value("TYPE") ?? ""),
                partNumber: value("PART_NUMBER"), serial: value("SERIAL_NUMBER"))
        }
        return ([server] + modules).filter(\.isIdentified)
    }
}
