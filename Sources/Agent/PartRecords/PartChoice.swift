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
        let all: [PartNames] = faulty + present
        let inPlace: [PartNames] = all.filter { $0.place?.lowercased() == name.lowercased() }
        let candidates: [[PartNames]] = [faulty.filter { $0.includes(name) }, present.filter { $0.includes(name) }]
        let named: [PartNames]? = candidates.first { !$0.isEmpty }
        guard let first: PartNames = (named ?? inPlace).first else {
            throw Refusal(
                message: "No part is named \(name.shellWord). forewarn sensors lists names and serial numbers")
        }
        // Some enclosures give all their drives one serial number.
        func serial(_ part: PartNames) -> String? {
            let drives: [PartNames] = all.filter { $0.serial == part.serial && !$0.component.kernelNames.isEmpty }
            return Set(drives.map(\.component.key)).count > 1 ? nil : part.serial
        }
        let found: [PartNames] = named ?? inPlace
        let choices: Set<String> = Set(
            found.map { serial($0) ?? (named == nil && $0.component.kind != .drive ? name : $0.component.id) })
        guard choices.count == 1 else {
            let list: String = choices.map(\.shellWord).sorted().joined(separator: ", ")
            throw Refusal(message: "Several parts are named \(name.shellWord). Use one of \(list)", isAmbiguous: true)
        }
        let siblings: [PartNames] = serial(first) == nil ? [] : all.filter { $0.serial == first.serial }
        var seen: Set<String> = []
        components = (found + siblings).map(\.component).filter { seen.insert($0.key).inserted }
        title = named == nil ? first.place ?? first.title : first.title
    }
}
