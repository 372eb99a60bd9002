import PowerControl
import Testing

@testable import Operations

/// What is tried after which answer, and what is not tried for the account's sake.
@Suite struct BMCDoctorTests {
    private let start = BMCDoctor.Settings(cipherSuite: 17, workarounds: [])

    private func examine(_ answer: @escaping (BMCDoctor.Settings) -> PowerError.Code?) -> BMCDoctor.Finding {
        BMCDoctor.examine(start) { (settings: BMCDoctor.Settings) throws(PowerError) in
            if let code = answer(settings) { throw PowerError(code, device: "bmc") }
        }
    }

    @Test func whatWorksIsLeftAlone() {
        let finding = examine { _ in nil }
        #expect(finding.settings == start)
        #expect(finding.tries.count == 1)
    }

    @Test func theOlderCipherSuiteAndAFlagAreFound() {
        let finding = examine { settings in
            if settings.cipherSuite == 17 { return .cipherRejected }
            return settings.workarounds.contains(.opensesspriv) ? nil : .privilegeInsufficient
        }
        #expect(finding.settings == BMCDoctor.Settings(cipherSuite: 3, workarounds: [.opensesspriv]))
        #expect(finding.tries.count == 3)
    }

    @Test func theSecondRemedyIsTriedToo() {
        let finding = examine { $0.workarounds.contains(.nochecksumcheck) ? nil : .timeout }
        #expect(finding.settings?.workarounds.contains(.nochecksumcheck) == true)
    }

    /// Three wrong passwords lock an account of many BMCs.
    @Test func twoWrongPasswordsAreEnough() {
        let finding = examine { $0.cipherSuite == 17 ? .cipherRejected : .passwordRejected }
        #expect(finding.settings == nil)
        #expect(finding.failure?.code == .passwordRejected)
        #expect(finding.tries.filter { $0.outcome?.code == .passwordRejected }.count == 2)
    }

    @Test func itEnds() {
        for code in [PowerError.Code.timeout, .bmcError, .system, .badConfiguration, .cipherRejected] {
            let finding = examine { _ in code }
            #expect(finding.settings == nil)
            #expect(finding.failure?.code == code)
            #expect(finding.tries.count <= 12)
        }
    }

    @Test(arguments: [WorkaroundFlag.supermicro20, .intel20, .sun20])
    func everyMakersProofOfThePasswordIsFound(_ flag: WorkaroundFlag) {
        let finding = BMCDoctor.examine(start, risksLockout: true) { (settings) throws(PowerError) in
            if settings.workarounds != [flag] { throw PowerError(.passwordRejected, device: "bmc") }
        }
        #expect(finding.settings?.workarounds == [flag])
    }

    @Test func whatWasNotTriedIsNamed() {
        #expect(examine { _ in .passwordRejected }.spared.map(\.workarounds) == [[.intel20], [.sun20]])
    }
}
