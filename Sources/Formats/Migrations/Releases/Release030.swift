internal import HealthModel

extension Release {
    static let v030: Release = Release(
        format: 1,
        steps: [
            .adding("muteSummary", ["hidden": [:]], at: "", in: .notifications),
            .adding("links", ["links": [:]], at: "", in: .kernelIncidents),
            .adding("growth", ["bases": [:], "highest": [:], "doublings": 0], at: "book.open.*", in: .problems),
        ]
            + [
                (", then run forewarn clear.", "." + AdviceText.afterRepair),
                ("; then run forewarn clear.", "." + AdviceText.afterRepair),
                (", or run forewarn clear if it was removed on purpose.", "." + AdviceText.ifRemoved),
                (
                    "If it has been repaired run forewarn clear NODE, else replace the part.",
                    "Replace the part, unless that was done since." + AdviceText.afterRepair
                ),
            ].flatMap(AdviceText.replacingEnd))
}
