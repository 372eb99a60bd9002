import Glibc
import HealthModel
import LinuxAccess
import ProbeRuntime
import RAIDProbe
import Testing

/// Drives are written as letters: o works, x has failed, p predicts its failure. Every volume is degraded, and a drive
/// outside it predicts its failure too.
@Suite struct LastCopyTests {
    private func storcli(_ level: String, _ drives: [Character]) -> String {
        let rows = (drives + "p").enumerated().map { slot, drive in
            #""8:\#(slot)","DG":\#(slot / drives.count),"Arr":\#(level == "10" ? slot / 2 : 0),"Row":0,"#
                + #""State":"\#(drive == "x" ? "Failed" : "Onln")"}"#
        }
        let details = (drives + "p").enumerated().map {
            #""Drive /c0/e8/s\#($0) State":{"Predictive Failure Count":\#($1 == "p" ? 1 : 0)},"#
        }
        return """
            {"Controllers":[{"Response Data":{"Status":{"Controller Status":"Optimal"},\(details.joined())
            "VD LIST":[{"DG/VD":"0/0","TYPE":"RAID\(level)","State":"Dgrd"}],
            "TOPOLOGY":[\(rows.map { #"{"EID:Slot":"# + $0 }.joined(separator: ","))],
            "PD LIST":[\(rows.map { #"{"EID:Slt":"# + $0 }.joined(separator: ","))]}}]}
            """
    }

    private func ssacli(_ level: String, _ drives: [Character]) -> String {
        let blocks = (drives + "p").enumerated().map { bay, drive in
            let status = drive == "x" ? "Failed" : drive == "p" ? "Predictive Failure" : "OK"
            return
                "\(bay == drives.count ? "Array: B" : "")\nphysicaldrive 1I:1:\(bay)\nStatus: \(status)\nDrive Type: Data Drive\n"
        }
        let groups = (level == "10" ? [[0, 2], [1, 3]] : []).enumerated().map { number, bays in
            "Mirror Group \(number + 1):\n"
                + bays.map {
                    "physicaldrive 1I:1:\($0) (port 1I:box 1:bay \($0), SAS HDD, 1 TB, \(drives[$0] == "x" ? "Failed" : "OK"))\n"
                }.joined()
        }
        return "Smart Array P420 in Slot 2\nController Status: OK\nArray: A\nLogical Drive: 1\n"
            + "Fault Tolerance: \(level)\nStatus: Interim Recovery Mode\n\(groups.joined())\(blocks.joined())"
    }

    private func arcconf(_ level: String, _ drives: [Character]) -> String {
        let segments = drives.enumerated().map {
            "Group \(level == "10" ? $0 / 2 : 0), Segment \($0) : \($1 == "x" ? "Missing" : "Present (Slot:1) S\($0)")\n"
        }
        let devices = (drives + "p").enumerated().map {
            "Device #\($0)\nDevice is a Hard drive\nState : \($1 == "x" ? "Failed" : "Online")\n"
                + "Serial number : S\($0)\nS.M.A.R.T. warnings : \($1 == "p" ? 1 : 0)\n"
        }
        return "Controllers found: 1\nController Status : Optimal\nLogical Device number 0\nRAID level : \(level)\n"
            + "Status of Logical Device : Degraded\n\(segments.joined())\(devices.joined())"
    }

    @Test(arguments: [
        ("1", "px", true), ("1", "ox", false), ("1", "pox", false), ("5", "pox", true), ("6", "poox", false),
        ("6", "poxx", true), ("10", "pxoo", true), ("10", "poxo", false),
    ])
    func onlyAMemberWithoutRedundancyIsALastCopy(level: String, drives: String, isLast: Bool) async throws {
        for (name, output) in [("storcli", storcli), ("ssacli", ssacli), ("arcconf", arcconf)] {
            let tool = try StandInTool(name)
            defer { withExtendedLifetime(tool) {} }
            try tool.script("cat <<'END'\n\(output(level, Array(drives)))\nEND")
            let result = await RAIDSense(
                tools: [try #require(RAIDTool(path: tool.path))], interval: .seconds(60), deadline: .seconds(60),
                owner: getuid()
            ).read(.sweep)
            var slots = ""
            for case .measurement(let part) in result.readings where part.says(.raidLastCopyFailing) {
                slots += part.component.id.suffix(1)
            }
            let expected = isLast ? "0" : ""
            #expect(result.outcome == .complete && slots == expected, "\(name)")
        }
    }
}
