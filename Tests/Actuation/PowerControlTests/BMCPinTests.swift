import PowerControl
import Testing

/// The text that travels in the cluster's configuration.
@Suite struct BMCPinTests {
    @Test(arguments: [
        "a123456789abcdefa12345677f000001/4753/3842/35", "none/674/256/32",
        "00000000000000000000000000000001/16777215/65535/255",
    ])
    func whatIsWrittenIsReadBack(text: String) throws {
        #expect(try #require(BMCPin(text)).description == text)
        #expect(BMCPin(text.uppercased()) == BMCPin(text))
    }

    @Test(arguments: [
        "", "none", "a123456789abcdefa12345677f000001", "a123456789abcdefa12345677f000001/4753/3842",
        "a123456789abcdefa12345677f0000/4753/3842/35", "a123456789abcdefa12345677f00000g/4753/3842/35",
        "a1234567-89ab-cdef-a123-45677f000001/4753/3842/35", "none/+1/2/3", "none/1/2/256", "none/1/65536/3",
        "none/1/2/3/4", "none//2/3", "none/1/2/ 3", "00000000000000000000000000000000/1/2/3",
        "ffffffffffffffffffffffffffffffff/1/2/3", "é123456789abcdefa12345677f00000/1/2/3",
    ])
    func anythingElseIsNoPin(text: String) {
        #expect(BMCPin(text) == nil)
    }

    private func identity(_ text: String, isStarting: Bool = false) throws -> BMCIdentity {
        BMCIdentity(pin: try #require(BMCPin(text)), isStarting: isStarting)
    }

    /// AMI's template, as four kinds of BMC would send it. Two boards that have it are not one.
    @Test(arguments: [
        "03000200040005000006000700080009", "00020003000400050006000700080009", "09000800070006000005000400020003",
        "09000800070006000500040003000200",
    ])
    func whatManyBoardsHaveIsNoGUID(digits: String) throws {
        #expect(BMCPin(digits + "/674/256/32")?.description == "none/674/256/32")
    }

    /// An update may give a BMC another product number, or its first GUID; neither locks it out.
    @Test func theGUIDCountsAndWithoutOneTheModel() throws {
        let guid = "a123456789abcdefa12345677f000001"
        let numbered = try #require(BMCPin(guid + "/674/256/32"))
        #expect(try numbered.match(identity(guid + "/674/256/32")) == .same)
        #expect(try numbered.match(identity(guid + "/674/257/33")) == .sameWithOtherModel)
        #expect(try numbered.match(identity("b123456789abcdefa12345677f000001/674/256/32")) == .another)
        #expect(try numbered.match(identity("none/674/256/32")) == .unproven)
        // Whoever has the number is it, also while it starts, as some say for ever; what else it says may change.
        #expect(try numbered.match(identity(guid + "/674/256/32", isStarting: true)) == .same)
        #expect(
            try numbered.match(identity("b123456789abcdefa12345677f000001/674/256/32", isStarting: true)) == .unproven)
        #expect(try numbered.match(identity("none/674/256/32", isStarting: true)) == .unproven)
        let model = try #require(BMCPin("none/674/256/32"))
        #expect(try model.match(identity("none/674/256/32")) == .same)
        #expect(try model.match(identity(guid + "/674/256/32")) == .same)
        #expect(try model.match(identity("none/674/257/32")) == .another)
        #expect(try model.match(identity("none/674/256/32", isStarting: true)) == .same)
        #expect(try model.match(identity("none/674/257/32", isStarting: true)) == .unproven)
    }

    @Test func zerosAndOnesAreNoGUID() {
        for byte: UInt8 in [0, 0xFF] {
            let pin = BMCPin(systemGUID: Array(repeating: byte, count: 16), manufacturer: 1, product: 2, device: 3)
            #expect(pin.description == "none/1/2/3")
        }
    }
}
