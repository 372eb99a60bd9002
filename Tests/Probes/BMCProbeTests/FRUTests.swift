import HealthModel
import HealthTestKit
import Testing

@testable import BMCProbe

@Suite struct FRUTests {
    private static func text(_ text: String) -> [UInt8] { [0xC0 | UInt8(text.utf8.count)] + text.utf8 }

    /// A board area whose vendor is "IPMI" in 6-bit ASCII.
    private static func board(serial: [UInt8] = text("S1")) -> [UInt8] {
        let start: [UInt8] = [1, 0, 0, 1, 0, 0, 0, 0xFE, 1, 5, 0, 0, 0, 0, 0x83, 0x29, 0xDC, 0xA6]
        return Array(
            [start, text("PSU 750  "), serial, [0x42, 0x12, 0xB3, 0xC1], [UInt8](repeating: 0, count: 40)].joined())
    }

    /// Serves `bytes` as device 1, at most five at a time and one request in each pass.
    private func read(_ bytes: [UInt8], into inventory: inout FRUInventory, bits: Int = 1, at seconds: Int64 = 0)
        -> Part?
    {
        let now = MonotonicInstant(nanoseconds: seconds * 1_000_000_000)
        inventory.swept([.powerSupply("PS", bits: bits)], at: now)
        for _ in 0..<300 {
            var requests = 0
            inventory.advance(
                at: now.advanced(by: .seconds(30)),
                devices: { [FRUInventory.Device(id: 1, location: "power supply 1")] }, while: { requests == 0 },
                read: { device, range throws(BMCError) in
                    requests += 1
                    guard device == 1, range.lowerBound < bytes.count else { throw BMCError(.bmcError, "not present") }
                    return Array(bytes[range.clamped(to: bytes.indices)].prefix(5))
                })
        }
        #expect(inventory.parts != nil)
        return inventory.parts?.first
    }

    private func read(_ bytes: [UInt8]) -> Part? {
        var inventory = FRUInventory()
        return read(bytes, into: &inventory)
    }

    @Test func everyEncodingIsRead() {
        #expect(
            read(Self.board())
                == Part(location: "power supply 1", vendor: "IPMI", model: "PSU 750", partNumber: "12-3", serial: "S1"))
    }

    @Test func aBadFieldCostsOnlyItself() {
        for serial in [Self.text("N/A"), [0xC2, 0xFF, 0xFF], [0xC0], [0x02, 0, 0]] {
            let part = read(Self.board(serial: serial))
            #expect(part?.serial == nil && part?.partNumber == "12-3")
        }
        #expect(
            read(Self.board(serial: [0xFF]))?.model == "PSU 750"
                && read(Array(Self.board().prefix(29)))?.model == "PSU 750")
        for index in 0..<40 {
            for byte in [UInt8(0), 0x0A, 0x1B, 0x80, 0xFF] {
                var bytes = Self.board()
                bytes[index] = byte
                let part = read(bytes)
                #expect(
                    [part?.vendor, part?.model, part?.serial].compactMap(\.self).joined().utf8.allSatisfy { $0 >= 0x20 }
                )
            }
        }
    }

    @Test func aFailedSupplyKeepsItsSerialUntilItsReplacementAnswers() {
        var inventory = FRUInventory()
        let other = Self.board(serial: Self.text("S2"))
        let serials = [(Self.board(), 1), (other, 1), ([], 3), (other, 1)].enumerated().map {
            read($1.0, into: &inventory, bits: $1.1, at: Int64($0) * 100)?.serial
        }
        #expect(serials == ["S1", "S1", "S1", "S2"])
        let afterSwap = [0, 9].map { bits in
            var supply = SensorReading.powerSupply("PS", bits: bits)
            supply.entity = "power supply 1"
            inventory.swept([supply], at: MonotonicInstant(nanoseconds: 0))
            return inventory.parts?.first?.serial
        }
        #expect(afterSwap == ["S2", nil])
    }
}
