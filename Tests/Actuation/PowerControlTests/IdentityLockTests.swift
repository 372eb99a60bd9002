import HealthModel
import LinuxAccess
import PowerControl
import Testing

/// Nothing is read from, or switched by, another BMC than the one that was enrolled (invariant I4).
@Suite struct IdentityLockTests {
    private let other = BMCPin(systemGUID: Array(2...17), manufacturer: 4753, product: 3842, device: 35)

    private func locked(_ readings: ChassisPowerState...) -> ScriptedBMC {
        let bmc = ScriptedBMC()
        bmc.readings = readings.map { .reads($0) }
        bmc.pin = .test
        return bmc
    }

    @Test func i4BothConfirmationsComeFromTheEnrolledBMC() throws {
        let bmc = locked(.on, .off)
        #expect(try bmc.controller.off() == .poweredOff)
        #expect(bmc.openedSessions == 2)
        for session in 1...2 {
            let kinds = bmc.calls.filter { $0.session == session }.map(\.kind)
            #expect(kinds.prefix(2) == [.open, .identity(.test)])
            #expect(kinds.count > 2)
        }
        #expect(bmc.openSessions == 0)
    }

    @Test func anotherBMCIsAskedNothingAndToldNothing() {
        for act: (PowerController) throws -> Void in [
            { _ = try $0.off() }, { _ = try $0.on() }, { _ = try $0.reboot() }, { _ = try $0.status() },
        ] {
            let bmc = locked(.off)
            bmc.identities = [other]
            #expect(failure { try act(bmc.controller) } == .anotherBMC)
            #expect(bmc.calls.map(\.kind) == [.open, .identity(other)])
            #expect(bmc.openSessions == 0)
        }
    }

    /// The address moves to a machine that is off while the right one runs on: its "off" is no confirmation.
    @Test func i4AnOffFromAnotherBMCConfirmsNothing() {
        let bmc = locked(.on, .off)
        bmc.identities = [.test, other]
        #expect(failure { try bmc.controller.off() } == .anotherBMC)
        #expect(bmc.offReadings.count == 1)
    }

    /// The cables of the two BMCs were exchanged and nobody has enrolled them: the peer stays on, and so does this machine.
    @Test func aMachineDoesNotSwitchItselfOffForAnother() throws {
        let uuid = try #require(SystemUUID("01020304-0506-0708-090a-0b0c0d0e0f10"))
        let bmc = ScriptedBMC(.on, .off)
        func controller(isEnrolled: Bool = false) -> PowerController {
            PowerController(
                device: "bmc-test",
                transport: OwnMachineGuard(
                    uuid, bmc, device: "bmc-test", clock: bmc, timeout: .seconds(20), isEnrolledWithoutGUID: isEnrolled),
                clock: bmc,
                timing: PowerTiming())
        }
        #expect(failure { try controller().off() } == .ownMachine)
        #expect(bmc.downs == 0 && bmc.openSessions == 0)
        // One answer that is lost does not open the way.
        bmc.introductions = [.fails(.timeout), .accepts]
        #expect(failure { try controller().off() } == .ownMachine)
        #expect(bmc.downs == 0 && bmc.openSessions == 0)
        bmc.identities = [other]
        #expect(try controller().off() == .poweredOff)
        bmc.readings = [.reads(.on), .reads(.off)]
        for code in [PowerError.Code.bmcError, .busy, .timeout, .system] {
            bmc.introductions = [.fails(code)]
            #expect(failure { try controller().off() } == code)
        }
        bmc.introductions = [.accepts]
        bmc.identities = [try #require(BMCPin("none/1/2/3"))]
        bmc.introducesItselfAsStarting = true
        #expect(failure { try controller().off() } == .mayBeOwnMachine)
        #expect(bmc.downs == 1 && bmc.openSessions == 0)
        #expect(try controller(isEnrolled: true).off() == .poweredOff)
    }

    @Test func theSentenceNamesBoth() {
        let bmc = locked(.on)
        bmc.identities = [other]
        let error = #expect(throws: PowerError.self) { try bmc.controller.off() }
        #expect(
            error?.description
                == "The BMC bmc-test is not the one that was enrolled (enrolled 0102030405060708090a0b0c0d0e0f10/4753/3842/35,"
                + " found 02030405060708090a0b0c0d0e0f1011/4753/3842/35); it was given no command, and the power state is not confirmed: check the"
                + " cable and the address, and enrol it again if the board was replaced.")
    }

    /// A BMC that has just restarted may not know its GUID for a while, and reads the power as off until it has looked.
    @Test func aGUIDThatIsGoneIsWaitedForAndNothingIsBelievedMeanwhile() throws {
        let nameless = BMCPin(systemGUID: nil, manufacturer: 4753, product: 3842, device: 35)
        let bmc = locked(.on, .off)
        bmc.identities = [nameless, nameless, nameless, .test]
        #expect(try bmc.controller.off() == .poweredOff)
        let silent = locked(.off)
        silent.identities = [nameless]
        let error = #expect(throws: PowerError.self) { try silent.controller.off() }
        #expect(error?.code == .identityUnproven)
        #expect(error?.detail == "enrolled \(BMCPin.test), found \(nameless)")
        #expect(silent.offReadings.isEmpty)
        #expect(silent.downs == 0)
        #expect(silent.elapsedTime >= .seconds(20))
    }

    @Test func anotherModelWithTheSameGUIDIsToldOnce() throws {
        let bmc = locked(.on, .off)
        bmc.identities = [BMCPin(systemGUID: Array(1...16), manufacturer: 4753, product: 3843, device: 35)]
        var notes: [String] = []
        let lock = IdentityLock(.test, bmc, device: "bmc-test") { notes.append($0) }
        for _ in 0..<2 { try lock.openSession(budget: .seconds(1)).close() }
        #expect(notes.count == 1)
        #expect(notes.first?.hasSuffix("enrolled \(BMCPin.test), found \(bmc.identities[0]).") == true)
    }

    @Test func aBMCWithoutAGUIDIsKnownByItsModel() throws {
        let model = BMCPin(systemGUID: nil, manufacturer: 674, product: 256, device: 32)
        let bmc = locked(.on, .off)
        bmc.pin = model
        bmc.identities = [model]
        #expect(try bmc.controller.off() == .poweredOff)
    }

    @Test func aBMCThatDoesNotSayWhoItIsIsAskedAgainAndNeverBelieved() throws {
        let bmc = locked(.off)
        bmc.introductions = [.fails(.timeout), .fails(.bmcError), .accepts]
        #expect(try bmc.controller.off() == .alreadyOff)
        let silent = locked(.off)
        silent.introductions = [.fails(.timeout)]
        #expect(failure { try silent.controller.off() } == .timeout)
        #expect(silent.offReadings.isEmpty)
        #expect(silent.elapsedTime < .seconds(21))
        #expect(silent.openSessions == 0)
    }

    /// The questions take time of a BMC that answers late, and must not keep it from being believed.
    @Test func aSlowBMCIsFencedAllTheSame() throws {
        let bmc = locked(.on, .off)
        bmc.latency = .seconds(2)
        // One that has to be asked again is another matter: PowerOffTests.
        bmc.repeatsAfter = .seconds(3)
        #expect(try bmc.controller.off() == .poweredOff)
    }
}
