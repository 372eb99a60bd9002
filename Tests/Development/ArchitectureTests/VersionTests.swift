import Testing

/// An upgrade, and two versions in a pair, are known by the version that the programs say: a package with a new number around
/// programs with the old one would go unnoticed.
@Suite struct VersionTests {
    @Test(arguments: [
        "Sources/Agent/AgentAPI/AgentVersion.swift", "Sources/Actuation/PowerControl/FenceMetadata.swift",
    ])
    func theProgramsSayTheVersionOfTheirPackage(file: String) throws {
        // deb-changelog(5): "forewarn (0.1.0) unstable; urgency=medium"
        let version = try SourceTree.text("debian/changelog").drop { $0 != "(" }.dropFirst().prefix { $0 != ")" }
        #expect(try SourceTree.text(file).split(separator: "\"").contains(version))
    }
}
