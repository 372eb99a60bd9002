import Cluster
import HealthModel
import HealthTestKit
import Testing

@testable import Operations

@Suite struct PrerequisiteTests {
    private static let correct =
        "bind 0.0.0.0 -::1\nrequirepass \"a #b\"\nmasterauth 'a #b'\nappendonly yes\ndir /srv\n"

    private func unmet(_ main: String, included: String = "") async throws -> [String] {
        let tree = try FixtureTree()
        try tree.write("# comment\n\n\(main)include \(tree.root)/more/*.conf\n", to: "/redis.conf")
        try tree.write(included, to: "/more/1.conf")
        let host = InterruptedHost { _, _ in InterruptedHost.failure }
        let copy = try #require(
            RedisCopy(id: "db", kind: .redis, parameters: ["config": "\(tree.root)/redis.conf"], host: host))
        #expect(copy.dataDirectory == "/srv")
        return await copy.unmetPrerequisites(on: "a", peers: []).map(\.name)
    }

    @Test(arguments: [
        correct, correct.replacing("\n", with: " \r\n\t"), correct.replacing("appendonly", with: "AppendOnly "),
    ])
    func aCorrectFileIsAcceptedHoweverItWasSaved(text: String) async throws {
        #expect(try await unmet(text) == [])
    }

    @Test(arguments: [
        ("bind 127.0.0.1 -::1", "bind"), ("masterauth other", "masterauth"), ("appendonly no", "appendonly"),
        ("appendfsync no", "appendfsync"),
    ])
    func aLaterDirectiveInAnIncludedFileCounts(line: String, name: String) async throws {
        #expect(try await unmet(Self.correct, included: line) == [name])
    }
}
