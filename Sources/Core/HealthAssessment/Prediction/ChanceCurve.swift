internal import RealModule

/// Maps a score to the chance of failing within 30 days with a logistic curve.
package struct ChanceCurve: Codable, Equatable, Sendable {
    /// The fit that `forewarn-measure backtest` prints for Backblaze's daily data of 2013 (docs/design/prediction.md).
    package static let shipped: ChanceCurve = ChanceCurve(intercept: -7.28, slope: 0.73)
    /// The curve is flat from here on: too few drives score higher to support a larger chance.
    package static let highestScore: Double = 8

    package var intercept: Double
    package var slope: Double

    package init(intercept: Double, slope: Double) {
        self.intercept = intercept
        self.slope = slope
    }

    package func chance(at score: Double) -> Double {
        1 / (1 + Double.exp(-intercept - slope * min(score, Self.highestScore)))
    }
}
