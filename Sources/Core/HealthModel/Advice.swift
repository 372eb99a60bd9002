/// What to do about a fault, before it is known where the workload runs and what the part is called.
package struct Advice: Codable, Hashable, Sendable, ExpressibleByStringInterpolation {
    /// When `forewarn clear` is needed.
    package enum Clear: String, Codable, Sendable {
        case afterRepair
        case ifRemoved
    }

    /// Whole sentences.
    package var repair: String
    package var needsMove: Bool = false
    package var clear: Clear?

    package init(_ repair: String, needsMove: Bool = false, clear: Clear? = nil) {
        (self.repair, self.needsMove, self.clear) = (repair, needsMove, clear)
    }

    package init(stringLiteral repair: String) { self.init(repair) }

    package static func move(_ repair: String) -> Advice { Advice(repair, needsMove: true) }
    package static func thenClear(_ repair: String) -> Advice { Advice(repair, clear: .afterRepair) }
    package static func unlessRemoved(_ repair: String) -> Advice { Advice(repair, clear: .ifRemoved) }

    /// - Parameter operatorMoves: moving the workload is left to the reader.
    package func text(operatorMoves: Bool = true, clearCommand: String = "forewarn clear") -> String {
        let move: String = needsMove && operatorMoves ? "Move the workload away. " : ""
        return switch clear {
        case .afterRepair: "\(move)\(repair) After the repair, run \(clearCommand)."
        case .ifRemoved: "\(move)\(repair) If it was removed on purpose, run \(clearCommand)."
        case nil: move + repair
        }
    }
}
