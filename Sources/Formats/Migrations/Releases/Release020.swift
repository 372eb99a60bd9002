internal import HealthModel

extension Release {
    static let v020: Release = Release(
        format: 1,
        steps: [
            .adding("courses", [:], at: "problems", in: .notifications)
        ])
}
