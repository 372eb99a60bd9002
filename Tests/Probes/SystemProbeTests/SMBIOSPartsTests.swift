import HealthModel
import HealthTestKit
import Testing

@testable import SystemProbe

@Suite struct SMBIOSPartsTests {
    @Test func theServerAndItsFittedModulesAreListed() throws {
        let tree = try FixtureTree()
        #expect(SMBIOSParts.all(sys: tree.root, properties: [:]) == [])
        try tree.write(
            ["sys_vendor": "To Be Filled By O.E.M.", "product_name": "R740", "product_serial": "7XK4Q93"],
            below: "class/dmi/id")
        let fields = [
            "0_PRESENT": "0", "0_LOCATOR": "A1", "1_SIZE": "34359738368", "1_LOCATOR": "A2", "1_TYPE": "DDR4",
            "1_SERIAL_NUMBER": "3A1F ",
        ]
        let properties = Dictionary(uniqueKeysWithValues: fields.map { ("MEMORY_DEVICE_" + $0, $1) })
        #expect(
            SMBIOSParts.all(sys: tree.root, properties: properties) == [
                Part(location: Part.server, model: "R740", serial: "7XK4Q93"),
                Part(location: "A2", model: "32 GiB DDR4", serial: "3A1F"),
            ])
    }
}
