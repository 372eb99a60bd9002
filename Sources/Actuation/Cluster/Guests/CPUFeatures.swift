/// Which features of its host's processor a KVM guest depends on.
///
/// libvirt's exact comparison is forbidden on the read-only socket, and its `cpu-compare` rejects features that KVM
/// emulates. So only features that come from the source's hardware are compared.
enum CPUFeatures {
    /// KVM can offer these without the hardware.
    private static let emulated: Set<String> = [
        "x2apic", "tsc-deadline", "tsc_adjust", "hypervisor", "arat", "umip", "arch-capabilities", "movbe", "rdpid",
        "skip-l1dfl-vmentry", "ssbd", "stibp", "spec-ctrl", "ibpb", "ibrs", "amd-ssbd", "amd-stibp", "virt-ssbd",
    ]
    /// Prefixes of the instruction sets that a host-passthrough guest certainly sees.
    private static let instructions: [String] = [
        "sse", "ssse", "avx", "amx", "aes", "vaes", "fma", "bmi", "adx", "f16c", "sha", "gfni", "pclmul", "vpclmul",
    ]

    /// A model's features with the additions and removals of a `cpu` element.
    static func applying(_ cpu: XMLTree, to model: Set<String>) -> Set<String> {
        cpu.children("feature").reduce(into: model) { features, feature in
            guard let name = feature["name"] else { return }
            if feature["policy"] ?? "require" == "require" { features.insert(name) } else { features.remove(name) }
        }
    }

    static func need(of cpu: XMLTree, model: Set<String>, host: Set<String>) -> GuestNeed? {
        let isPassthrough = ["host-passthrough", "maximum"].contains(cpu["mode"])
        let base = isPassthrough ? host.filter { name in instructions.contains { name.hasPrefix($0) } } : model
        // "*-no" flags report the absence of a vulnerability; "vmx-*" flags depend on libvirt's version.
        let needed = applying(cpu, to: base).intersection(host).subtracting(emulated)
            .filter { !$0.hasSuffix("-no") && !$0.hasPrefix("vmx-") }
        return needed.isEmpty ? nil : GuestNeed(kind: .cpu, name: needed.sorted().joined(separator: " "))
    }
}
