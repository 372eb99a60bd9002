import HealthModel
import HealthPolicy
import Testing

@testable import Assessing

/// What has the words of a failure and is none, and what has the form of good news and says nothing.
@Suite struct LookalikeTests {
    private static let ata = """
        smartctl 7.3 2022-02-28 r5338
        === START OF INFORMATION SECTION ===
        Device Model:     ST2000DM006
        === START OF READ SMART DATA SECTION ===
        SMART overall-health self-assessment test result:
        """

    @Test(arguments: [
        ("systemd[1]: Started Machine Check Exception Logging Daemon.", Verdict.healthy),
        ("sshd[5]: Invalid user thermal shutdown from 192.0.2.1", .healthy),
        ("kernel: ata2: port disabled--ignoring", .healthy),
        ("kernel: ata1.00: NCQ disabled due to excessive errors", .warning),
        ("kernel: ata1.00: disabled", .failing), ("kernel: ata1.00: disable device", .failing),
        ("kernel: pcieport 0000:00:1c.0: PCIe Bus Error: severity=Correctable, type=Physical Layer", .warning),
        ("kernel: pcieport 0000:00:1c.0: AER: Correctable error message received from 0000:01:00.0", .warning),
    ])
    func aLineOfTheLog(line: String, verdict: Verdict) {
        #expect(assessed("Jun 11 06:51:39 n1 \(line)\n").verdict == verdict)
    }

    @Test(arguments: [("external:imsm", Verdict.healthy), ("external:/md0/0", .failing), ("1.2", .failing)])
    func onlyAContainerMayBeInactive(metadata: String, verdict: Verdict) {
        let text = """
            Personalities : [raid1]
            md127 : inactive sdb[1](S) sda[0](S)
                  10402 blocks super \(metadata)

            md126 : active raid1 sda[1] sdb[0]
                  976759808 blocks super external:/md127/0 [2/2] [UU]

            unused devices: <none>

            """
        #expect(assessed(text).verdict == verdict)
    }

    @Test(arguments: [
        ata + " PAS", ata + " %$#\n", "smartctl 7.3 2022-02-28 r5338\nProduct: ST600\nSMART Health Status: O",
        "PS1 Status | 0xff | discrete | 0xffff| na | na | na | na | na | na\n",
        "ffff | 02/07/2106 | 06:28:15 | Unknown #0xff |  | Deasserted\n",
    ])
    func cutOrAllOnesIsUnknown(text: String) {
        #expect(assessed(text).verdict == .unknown)
    }

    @Test func aSecondReportThatIsCutBeforeItsVerdictIsNotPassedOver() {
        let whole = """
            \(Self.ata) PASSED
            ID# ATTRIBUTE_NAME          FLAG     VALUE WORST THRESH TYPE      UPDATED  WHEN_FAILED RAW_VALUE
              5 Reallocated_Sector_Ct   0x0033   100   100   036    Pre-fail  Always       -       0


            """
        #expect(assessed(whole).verdict == .healthy)
        #expect(assessed(whole + Self.ata.replacing("DM006", with: "DM008").dropLast(20)).verdict == .unknown)
    }
}
