internal import HealthModel

extension Release {
    static let v030: Release = Release(
        format: 1,
        steps: [
            .adding("muteSummary", ["hidden": [:]], at: "", in: .notifications),
            .adding("links", ["links": [:]], at: "", in: .kernelIncidents),
            .adding("growth", ["bases": [:], "highest": [:], "doublings": 0], at: "book.open.*", in: .problems),
        ])
}
