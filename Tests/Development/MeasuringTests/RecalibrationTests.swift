import HealthPolicy
import Testing

@testable import Measuring

@Suite struct RecalibrationTests {
    private func outcomes(drives: Int) -> ScoreOutcomes {
        var outcomes = ScoreOutcomes()
        for drive in 0..<drives {
            for score in 0...7 {
                let chance = ChanceCurve(intercept: -6, slope: 0.5).chance(at: Double(score))
                outcomes.add(drive: "d\(drive)", level: score * 100, failed: true, weight: chance)
                outcomes.add(drive: "d\(drive)", level: score * 100, failed: false, weight: 1 - chance)
            }
        }
        return outcomes
    }

    @Test func recoversTheCurveBehindTheData() throws {
        let result = try #require(Recalibration(outcomes(drives: 40)))
        #expect(abs(result.fitted.intercept + 6) < 1e-6 && abs(result.fitted.slope - 0.5) < 1e-6)
        #expect(result.heldOut.count > 3 && result.heldOut.allSatisfy { abs($0.observed - $0.meanChance) < 1e-6 })
    }

    @Test func aDriveIsNeverValidatedAgainstItself() {
        #expect(Recalibration(outcomes(drives: 1)) == nil)
    }
}
