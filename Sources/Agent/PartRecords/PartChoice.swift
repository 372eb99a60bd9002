package import HealthModel

/// The part that an operator has named. A supply or a memory module has several components.
package struct PartChoice: Sendable {
    package struct Refusal: Error {
        package let message: String
        package var isAmbiguous: Bool = false
    }

    package let components: [Component]
    package let title: String

    /// - Parameter faulty: those with an open problem. A missing drive and its replacement can have the same name.
    init(_ name: String, among present: [PartNames], faulty: [PartNames]) throws(Refusal) {
        let named: [PartNames] = faulty.filter { $0.includes(name) }
        let found: [PartNames] = named.isEmpty ? present.filter { $0.includes(name) } : named
        guard let first: PartNames = found.first else {
            throw Refusal(
                message: "No part is named \(name.shellWord). forewarn sensors lists names and serial numbers")
        }
        let serials: Set<String> = Set(found.map { $0.serial ?? $0.component.key })
        guard serials.count == 1 else {
            let choices: [String] = Set(found.map { $0.serial?.shellWord ?? $0.component.id.shellWord }).sorted()
            throw Refusal(
                message: "Several parts are named \(name.shellWord). Use one of \(choices.joined(separator: ", "))",
                isAmbiguous: true)
        }
        let siblings: [PartNames] = (faulty + present).filter { $0.serial != nil && $0.serial == first.serial }
        var seen: Set<String> = []
        components = (found + siblings).map(\.component).filter { seen.insert($0.key).inserted }
        title = first.title
    }
}
