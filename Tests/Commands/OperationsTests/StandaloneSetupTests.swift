import AgentConfiguration
import HealthTestKit
import LinuxAccess
import Testing

@testable import Operations

@Suite struct StandaloneSetupTests {
    @Test(arguments: [
        "", "#[node]\n#standalone = true\n", "\u{FEFF}[ node ] # ours\r\nname = 'a'\r\n",
        "[node]\nstandalone=false # why\n",
    ])
    func theFileKeepsItsTextAndAMissingBMCIsNotRequired(start: String) async throws {
        let tree = try FixtureTree()
        let path = tree.root + "/f.toml"
        try tree.write(start + "[bmc]\ndevice = '/dev/no-bmc' # kept", to: "f.toml")
        #expect(await StandaloneSetup(on: LocalNode(), path: path, applies: true, undoes: false).run() == 0)
        let edited = try Configuration.load(path: path)
        #expect(edited.node.isStandalone && edited.bmc.isRequired == FileName.exists("/sys/firmware/dmi/entries/38-0"))
        #expect(try TextFile.read(path).count { $0 == UInt8(ascii: "#") } == start.count { $0 == "#" } + 1)
        #expect(await StandaloneSetup(on: LocalNode(), path: path, applies: true, undoes: true).run() == 0)
        #expect(try !Configuration.load(path: path).node.isStandalone)
    }

    @Test(arguments: ["node = { name = 'a' }\n", "[node]\ntpye = 1\n"])
    func aFileThatCannotBeEditedIsLeftAlone(text: String) async throws {
        let tree = try FixtureTree()
        try tree.write(text, to: "f.toml")
        #expect(
            await StandaloneSetup(on: LocalNode(), path: tree.root + "/f.toml", applies: true, undoes: false).run() == 1
        )
        #expect(try TextFile.read(tree.root + "/f.toml") == Array(text.utf8))
    }
}
