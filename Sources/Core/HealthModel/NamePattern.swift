/// A case-insensitive glob: `*`, `?`, `[4-6]` and `[!4-6]`. It also matches its own text, so any name can be pasted.
package struct NamePattern: Hashable, Sendable {
    package let text: String
    private let elements: [Element]

    private enum Element: Hashable, Sendable {
        case anyRun
        case one(of: [ClosedRange<Unicode.Scalar>], negated: Bool)
    }

    package init(_ text: String) {
        self.text = text
        var elements: [Element] = []
        var rest = Array(text.lowercased().unicodeScalars)[...]
        while let scalar = rest.popFirst() {
            if scalar == "*" {
                elements.append(.anyRun)
            } else if scalar == "?" {
                elements.append(.one(of: [], negated: true))
            } else if scalar == "[", let end = rest.dropFirst().firstIndex(of: "]") {
                elements.append(Self.set(rest[..<end]))
                rest = rest[(end + 1)...]
            } else {
                elements.append(.one(of: [scalar...scalar], negated: false))
            }
        }
        self.elements = elements
    }

    package var matchesEverything: Bool { elements.allSatisfy { $0 == .anyRun } }

    /// Backtracks to the latest `*` only, so the time is at most the product of the two lengths.
    package func matches(_ name: String) -> Bool {
        if name == text { return true }
        let scalars = Array(name.lowercased().unicodeScalars)
        var (element, position) = (0, 0)
        var retry: (element: Int, position: Int)?
        while position < scalars.count {
            switch element < elements.count ? elements[element] : nil {
            case .anyRun:
                element += 1
                retry = (element, position + 1)
            case .one(let ranges, let negated) where ranges.contains(where: { $0 ~= scalars[position] }) != negated:
                element += 1
                position += 1
            default:
                guard let next = retry else { return false }
                (element, position) = next
                retry = (element, position + 1)
            }
        }
        return elements[element...].allSatisfy { $0 == .anyRun }
    }

    private static func set(_ members: ArraySlice<Unicode.Scalar>) -> Element {
        let negated = members.first == "!" || members.first == "^"
        var rest = members.dropFirst(negated ? 1 : 0)
        var ranges: [ClosedRange<Unicode.Scalar>] = []
        while let first = rest.popFirst() {
            if rest.first == "-", let last = rest.dropFirst().first, first <= last {
                ranges.append(first...last)
                rest = rest.dropFirst(2)
            } else {
                ranges.append(first...first)
            }
        }
        return .one(of: ranges, negated: negated)
    }
}

extension NamePattern: Codable {
    package init(from decoder: any Decoder) throws {
        self.init(try decoder.singleValueContainer().decode(String.self))
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(text)
    }
}
