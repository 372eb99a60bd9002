internal import HealthModel

extension Release {
    static let v010: Release = Release(
        format: 1,
        steps: [
            .adding("relied", [], at: "assessor", in: .decisionState)
        ] + AdviceText.replacingEnd(", then clear the finding.", with: ", then run forewarn clear."))
}
