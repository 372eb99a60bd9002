import DriveData
import HealthModel
import LinuxAccess
import Testing

@testable import DiskProbe

@Suite struct ATAReaderTests {
    private static let head: [ScriptedTransport.Step] = [
        .data(Wire.inquiry, 36, Answers.inquiry(vendor: "ATA")),
        .data(Wire.page(0), 252, Answers.pages([0x00, 0x80, 0x83, 0x89])),
    ]

    /// Of a drive that is awake and has passed.
    private static let untilLogs: [ScriptedTransport.Step] = [
        .check(Wire.powerMode, sense: Answers.registers(count: 0xFF)),
        .data(Wire.identify, 512, Answers.identify()), .data(Wire.smartData, 512, Answers.block(1)),
        .data(Wire.smartThresholds, 512, Answers.block(2)),
        .check(Wire.smartStatus, sense: Answers.registers(middle: 0x4F, high: 0xC2)),
    ]

    private func read(_ steps: [ScriptedTransport.Step], isInUse: Bool = true) -> DriveAnswer {
        let transport = ScriptedTransport(steps)
        let answer = SCSIReader(transport: transport, path: "/dev/sda", isInUse: isInUse).read()
        #expect(transport.isFinished, "commands that were not sent")
        return answer
    }

    @Test func anAwakeDriveIsReadWithEveryPageAndNothingElse() throws {
        let answer = read(
            Self.head + Self.untilLogs + [
                .data(Wire.selfTestLog, 512, Answers.block(3)), .data(Wire.errorLog, 512, Answers.block(4)),
            ])
        #expect(
            answer
                == .ata(
                    ATAPages(
                        identify: Answers.identify(), smartData: Answers.block(1), smartThresholds: Answers.block(2),
                        selfTestLog: Answers.block(3), errorLog: Answers.block(4), passed: true)))
    }

    @Test(
        arguments: [(7200, 5, 0xC0, 64), (7200, 5, 0x80, nil), (7200, 187, nil, 0), (1, 5, nil, nil)]
            as [(Int, UInt8, UInt8?, Double?)])
    func statisticsAreReadFromHardDisksWithoutAttribute187(
        rotation: Int, attribute: UInt8, flags: UInt8?, count: Double?
    ) {
        func page(_ bytes: [Int: UInt8]) -> [UInt8] {
            let body = (0..<511).map { bytes[$0] ?? 0 }
            return body + [body.reduce(0, &-)]
        }
        func readLog(_ address: UInt8, _ page: UInt8) -> [UInt8] {
            [0x85, 0x09, 0x0E, 0, 0, 0, 1, 0, address, 0, page, 0, 0, 0, 0x2F, 0]
        }
        var identify = Answers.identify(logs: false)
        identify[168] = 0x20
        identify[434] = UInt8(rotation & 0xFF)
        identify[435] = UInt8(rotation >> 8)
        var steps = Self.untilLogs
        steps[1] = .data(Wire.identify, 512, identify)
        steps[2] = .data(Wire.smartData, 512, page([2: attribute, 5: 100]))
        if let flags {
            steps.append(.data(readLog(0, 0), 512, page([0: 1, 8: 8])))
            steps.append(.data(readLog(4, 4), 512, page([0: 1, 2: 4, 8: 64, 15: flags])))
        }
        guard case .ata(let pages) = read(Self.head + steps) else {
            Issue.record("the drive was not read")
            return
        }
        #expect(
            pages.report.measurement(of: Component(kind: .drive, id: "a", name: "a"))[.reportedUncorrectable] == count)
    }

    @Test func aLogThatIsPromisedAndAbortedIsNamed() throws {
        let answer = read(
            Self.head + Self.untilLogs + [
                .check(Wire.selfTestLog, 512, sense: Answers.sense(0x0B, 0, 0)),
                .data(Wire.errorLog, 512, Answers.block(4)),
            ])
        guard case .ata(let pages) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(pages.failed == ["its self-test log"])
    }

    @Test(arguments: [0x00, 0x01, 0x40] as [UInt8])
    func aSleepingDriveGetsNoFurtherCommand(mode: UInt8) throws {
        let answer = read(Self.head + [.check(Wire.powerMode, sense: Answers.registers(count: mode))])
        guard case .unread(.asleep, _) = answer else {
            Issue.record("\(answer)")
            return
        }
    }

    @Test(
        arguments: [
            (0x4F, 0xC2, true), (0xF4, 0x2C, false), (0x00, 0x00, nil), (0x4F, 0x2C, nil),
        ] as [(UInt8, UInt8, Bool?)])
    func theVerdictIsInTheRegistersAndInNothingElse(middle: UInt8, high: UInt8, passed: Bool?) throws {
        let answer = read(
            Self.head + [
                .check(Wire.powerMode, sense: Answers.registers(count: 0x80)),
                .data(Wire.identify, 512, Answers.identify(logs: false)),
                .data(Wire.smartData, 512, Answers.block(1)), .data(Wire.smartThresholds, 512, Answers.block(2)),
                .check(Wire.smartStatus, sense: Answers.registers(middle: middle, high: high)),
            ])
        guard case .ata(let pages) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(pages.passed == passed)
        #expect(pages.selfTestLog == nil && pages.errorLog == nil)
    }

    @Test func aGoodStatusWithoutRegistersIsNoVerdict() throws {
        let answer = read(
            Self.head + [
                .good(Wire.powerMode), .data(Wire.identify, 512, Answers.identify(logs: false)),
                .data(Wire.smartData, 512, Answers.block(1)), .data(Wire.smartThresholds, 512, Answers.block(2)),
                .good(Wire.smartStatus),
            ])
        guard case .ata(let pages) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(pages.passed == nil)
    }

    /// Where the bridge returns no registers, or takes no CHECK POWER MODE, a drive that nothing uses may sleep.
    @Test(
        arguments: [
            [.good(Wire.powerMode)],
            [
                .check(Wire.powerMode, sense: Answers.sense(5, 0x20, 0x00)),
                .data(Wire.identify, 512, Answers.identify()),
            ],
        ] as [[ScriptedTransport.Step]])
    func anUnusedDriveThatDoesNotTellWhetherItSleepsIsNotWoken(steps: [ScriptedTransport.Step]) {
        let answer = read(Self.head + steps, isInUse: false)
        guard case .unread(.asleep, let message) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(message.contains("does not report its power mode"))
    }

    @Test func anUnusedDriveThatIsAwakeIsRead() {
        let answer = read(
            Self.head + [
                .check(Wire.powerMode, sense: Answers.registers(count: 0xFF)),
                .data(Wire.identify, 512, Answers.identify(enabled: false)),
            ], isInUse: false)
        #expect(answer == .ata(ATAPages(identify: Answers.identify(enabled: false))))
    }

    @Test func fixedSenseCarriesTheRegistersToo() throws {
        var sense = Answers.sense(1, 0x00, 0x1D)
        (sense[3], sense[4], sense[6]) = (0, 0x50, 0x00)
        let answer = read(Self.head + [.check(Wire.powerMode, sense: sense)])
        guard case .unread(.asleep, _) = answer else {
            Issue.record("\(answer)")
            return
        }
    }

    @Test func smartThatIsSwitchedOffStaysOff() throws {
        let answer = read(
            Self.head + [
                .check(Wire.powerMode, sense: Answers.registers(count: 0xFF)),
                .data(Wire.identify, 512, Answers.identify(enabled: false)),
            ])
        #expect(answer == .ata(ATAPages(identify: Answers.identify(enabled: false))))
        #expect(answer.measurement(of: .init(kind: .drive, id: "x", name: "x")).condition != .answered)
    }

    @Test func aUnitAttentionIsHeardOnceAndTheCommandSentAgain() throws {
        let attention = Answers.sense(6, 0x29, 0x00)
        let answer = read([
            .check(Wire.inquiry, 36, sense: attention),
            .data(Wire.inquiry, 36, Answers.inquiry(vendor: "ATA")),
            .data(Wire.page(0), 252, Answers.pages([0x89])),
            .check(Wire.powerMode, sense: attention),
            .check(Wire.powerMode, sense: Answers.registers(count: 0x00)),
        ])
        guard case .unread(.asleep, _) = answer else {
            Issue.record("\(answer)")
            return
        }
    }

    @Test func aBridgeThatPassesNothingThroughIsUnsupported() throws {
        let illegal = Answers.sense(5, 0x20, 0x00)
        let answer = read(
            Self.head + [.check(Wire.powerMode, sense: illegal), .check(Wire.identify, 512, sense: illegal)])
        guard case .unread(.unsupported, _) = answer else {
            Issue.record("\(answer)")
            return
        }
    }

    @Test func aDriveThatFailsToIdentifyItselfIsSilentAndNotUnsupported() throws {
        let answer = read(
            Self.head + [
                .check(Wire.powerMode, sense: Answers.registers(count: 0xFF)),
                .check(Wire.identify, 512, sense: Answers.sense(4, 0x44, 0x00)),
            ])
        guard case .unread(.silent, _) = answer else {
            Issue.record("\(answer)")
            return
        }
    }

    @Test func withoutTheRightTheMessageNamesIt() throws {
        let answer = read(Self.head + [.failure(Wire.powerMode, 0, errno: 1)])
        guard case .unread(.refused, let message) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(message.contains("CAP_SYS_RAWIO"))
    }

    @Test func aLostLinkIsSilence() throws {
        let transport = ScriptedTransport([
            .init(bytes: Wire.inquiry, transfer: 36, reply: .answer(SCSIAnswer(hostStatus: 1)))
        ])
        guard case .unread(.silent, let message) = SCSIReader(transport: transport, path: "/dev/sda").read() else {
            Issue.record("no silence")
            return
        }
        #expect(message.contains("status 1"))
    }

    /// A short transfer keeps its length, so that the decoder can refuse it.
    @Test func aTruncatedPageIsGarbled() throws {
        let answer = read(
            Self.head + [
                .check(Wire.powerMode, sense: Answers.registers(count: 0xFF)),
                .data(Wire.identify, 512, Array(Answers.identify().prefix(100))),
            ])
        #expect(answer.measurement(of: .init(kind: .drive, id: "x", name: "x")).condition == .garbled)
    }

    @Test func aDriveThatFailsEverySMARTCommandIsAFinding() {
        let failure = SCSIAnswer(status: 2, sense: Answers.sense(4, 0x44, 0))
        let answer = read(
            Self.head + [
                .check(Wire.powerMode, sense: Answers.registers(count: 0xFF)),
                .data(Wire.identify, 512, Answers.identify()),
                .init(bytes: Wire.smartData, transfer: 512, reply: .answer(failure)),
                .init(bytes: Wire.smartThresholds, transfer: 512, reply: .answer(failure)),
                .check(Wire.smartStatus, sense: failure.sense),
            ])
        #expect(answer.measurement(of: Component(kind: .drive, id: "x", name: "x")).condition == .garbled)
    }
}
