/// The names by which an operator may mean one component, in any command and in any case.
package struct PartNames: Sendable {
    package let component: Component
    /// What messages call it.
    package let title: String
    package let serial: String?
    /// Its slot, such as "power supply 2". Several components can share it.
    package let place: String?

    package init(_ component: Component, title: String? = nil, serial: String? = nil, place: String? = nil) {
        (self.component, self.title, self.serial, self.place) = (component, title ?? component.name, serial, place)
    }

    package func includes(_ name: String) -> Bool {
        let kernel: [String] = component.kernelNames.flatMap { [$0, "/dev/\($0)"] }
        let wanted: String = name.lowercased()
        return ([title, component.name, component.id] + kernel + [serial].compactMap(\.self)).contains {
            $0.lowercased() == wanted
        }
    }

    /// For an advised command. Unlike a kernel name, a serial number cannot pass to another drive.
    package var argument: String {
        ([serial, title].compactMap(\.self).first { !$0.hasPrefix("-") } ?? component.id).shellWord
    }
}
