internal import FoundationEssentials

/// Text or JSON, as asked.
package enum MeasureOutput: String, CaseIterable, Sendable {
    case text
    case json

    package func render(_ report: Judging.Report) throws(MeasureError) -> String {
        switch self {
        case .text: report.text.joined(separator: "\n")
        case .json: try Self.json(report)
        }
    }

    package func render(_ report: Throughput.Report) throws(MeasureError) -> String {
        switch self {
        case .text: report.text.joined(separator: "\n")
        case .json: try Self.json(report)
        }
    }

    /// Keys are sorted, so that two runs can be compared.
    private static func json(_ value: some Encodable) throws(MeasureError) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        do {
            return String(decoding: try encoder.encode(value), as: UTF8.self)
        } catch {
            throw MeasureError("The report could not be written as JSON: \(error).")
        }
    }
}
