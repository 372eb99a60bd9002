internal import HealthAssessment

/// Fits the curve from score to chance, and cross-validates that fit by drive.
struct Recalibration: Codable, Equatable, Sendable {
    /// Fitted on all drives: the values for `ChanceCurve.shipped`.
    let fitted: ChanceCurve
    /// Each fold's days, predicted by a curve that was fitted without that fold.
    let heldOut: [CalibrationBand]

    /// nil if the outcomes do not determine a curve.
    init?(_ outcomes: ScoreOutcomes) {
        let cells: [ScoreOutcomes.Cell] = outcomes.cells
        guard let fitted = Self.fit(cells) else { return nil }
        var calibration: Calibration = Calibration()
        for fold in 0..<ScoreOutcomes.foldCount {
            guard let curve = Self.fit(cells.filter { $0.fold != fold }) else { return nil }
            for cell in cells where cell.fold == fold {
                let chance: Double = curve.chance(at: cell.score)
                calibration.day(chance: chance, failed: true, standingFor: cell.failed)
                calibration.day(chance: chance, failed: false, standingFor: cell.days - cell.failed)
            }
        }
        self.fitted = fitted
        heldOut = calibration.bands
    }

    /// Weighted logistic regression by Newton's method.
    private static func fit(_ cells: [ScoreOutcomes.Cell]) -> ChanceCurve? {
        var curve: ChanceCurve = ChanceCurve(intercept: 0, slope: 0)
        for _ in 0..<30 {
            var gradient: (intercept: Double, slope: Double) = (0, 0)
            var hessian: (intercept: Double, mixed: Double, slope: Double) = (0, 0, 0)
            for cell in cells {
                let score: Double = min(cell.score, ChanceCurve.highestScore)
                let chance: Double = curve.chance(at: score)
                let residual: Double = cell.failed - cell.days * chance
                let variance: Double = cell.days * chance * (1 - chance)
                gradient.intercept += residual
                gradient.slope += residual * score
                hessian.intercept += variance
                hessian.mixed += variance * score
                hessian.slope += variance * score * score
            }
            let determinant: Double = hessian.intercept * hessian.slope - hessian.mixed * hessian.mixed
            guard determinant > 1e-9 * hessian.intercept * hessian.slope else { return nil }
            let shift: Double = (hessian.slope * gradient.intercept - hessian.mixed * gradient.slope) / determinant
            let tilt: Double = (hessian.intercept * gradient.slope - hessian.mixed * gradient.intercept) / determinant
            curve.intercept += shift
            curve.slope += tilt
            if abs(shift) + abs(tilt) < 1e-8 { return curve }
        }
        return nil
    }

    var lines: [String] {
        func words(_ curve: ChanceCurve) -> String {
            "intercept \(NumberText.fixed(curve.intercept, 2)), slope \(NumberText.fixed(curve.slope, 2))"
        }
        return [
            "== calibration on the daily series, \(ScoreOutcomes.foldCount)-fold cross-validation by drive",
            "fitted: \(words(fitted)); shipped: \(words(.shipped))",
        ] + BacktestText.calibration(heldOut) + [""]
    }
}
