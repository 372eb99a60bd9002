import LinuxAccess
import Testing

@testable import PowerControl

/// The byte orders of BMCs, and what is no number of a machine.
@Suite struct SystemUUIDTests {
    private let uuid = SystemUUID("00112233-4455-6677-8899-aabbccddeeff")

    @Test(arguments: [
        ("ffeeddccbbaa99887766554433221100", SystemUUID.Order.backwards),
        ("00112233445566778899aabbccddeeff", .written),
        ("33221100554477668899aabbccddeeff", .firmware),
        ("ffeeddccbbaa99886677445500112233", .firmwareBackwards),
    ])
    func aBMCMayKnowItInAnyOrder(digits: String, order: SystemUUID.Order) throws {
        let values = Array(digits).compactMap(\.hexDigitValue)
        let guid = (0..<16).map { UInt8(values[2 * $0] << 4 | values[2 * $0 + 1]) }
        let uuid = try #require(uuid)
        #expect(uuid.order(in: guid) == order)
        #expect(uuid.order(in: guid.dropLast() + [guid[15] ^ 1]) == nil)
        #expect(uuid.description == "00112233-4455-6677-8899-aabbccddeeff")
    }

    @Test(arguments: [
        "", "Not Settable", "00000000-0000-0000-0000-000000000000", "FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF",
        "03000200-0400-0500-0006-000700080009", "00112233-4455-6677-8899-aabbccddeef",
        "0011223344556677-8899-aabbccddeeff",
    ])
    func whatManyMachinesHaveProvesNothing(text: String) {
        #expect(SystemUUID(text) == nil)
    }
}
