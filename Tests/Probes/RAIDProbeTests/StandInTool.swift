import Glibc
import HealthTestKit

/// A script in place of a vendor tool. It answers only the expected read-only commands.
struct StandInTool {
    enum Stage: Int { case healthy, degraded, lost }

    let name: String
    let tree: FixtureTree
    var path: String { "\(tree.root)/\(name)" }

    init(_ name: String) throws {
        self.name = name
        tree = try FixtureTree()
        chmod(tree.root, 0o755)
        try tree.write("#!/bin/sh\n. \(tree.root)/body\n", to: "program")
        chmod("\(tree.root)/program", 0o755)
        ScriptFile.waitUntilRunnable("\(tree.root)/program")
        try tree.link(name, to: "program")
    }

    func script(_ body: String) throws {
        try tree.write(body + "\n", to: "next")
        rename("\(tree.root)/next", "\(tree.root)/body")
    }

    /// Degraded: one drive and the battery have failed, and the other drive predicts its failure.
    func show(_ stage: Stage) throws {
        let cases = answers(stage).map { "'\($0)') cat <<'END'\n\($1)\nEND\n;;\n" }.joined()
        try script("case \"$*\" in\n\(cases)*) exit 9;;\nesac\nexit \(stage == .healthy ? 0 : 46)")
    }

    private func answers(_ stage: Stage) -> [String: String] {
        func pick(_ words: String...) -> String { words[min(stage.rawValue, words.count - 1)] }
        func json(_ data: String) -> String {
            #"{"Controllers":[{"Command Status":{"Controller":0,"Status":"Success"},"Response Data":{\#(data)}}]}"#
        }
        let volume = """
            "Status":{"Controller Status":"Optimal"},
            "VD LIST":[{"DG/VD":"0/0","TYPE":"RAID1","State":"\(pick("Optl", "Dgrd", "OfLn"))"}]
            """
        let counters = #"{"Media Error Count":\#(pick("0", "90")),"Predictive Failure Count":\#(pick("0", "2"))}"#
        switch name {
        case "storcli64":
            let first = #"{"EID:Slt":" :0","State":"Onln"}"#
            let second = #"{"EID:Slt":"8:1","State":"\#(pick("Onln", "Failed"))"}"#
            return [
                "/call show all J nolog": json(
                    #"\#(volume),"PD LIST":[\#(first),\#(second)],"BBU_Info":[{"State":"\#(pick("Optimal", "Failed"))"}]"#
                ),
                "/call/sall show all J nolog": json(#""Drive /c0/s0":[\#(first)],"Drive /c0/s0 State":\#(counters)"#),
                "/call/eall/sall show all J nolog": json(#""Drive /c0/e8/s1":[\#(second)]"#),
            ]
        case "perccli2":
            let first = #"{"EID:Slt":"8:0","State":"Conf","Status":"Online"}"#
            return [
                "/call show all nolog J": json(
                    """
                    \(volume),"Energy Pack Info":[{"Type":"Supercap","Status":"\(pick("Optimal", "Critical"))"}],
                    "PD LIST":[\(first),{"EID:Slt":"8:1","State":"Conf","Status":"\(pick("Online", "Failed"))"}]
                    """),
                "/call/eall/sall show all nolog J": json(
                    """
                    "Drives List":[{"Drive Information":\(first),
                    "Drive Detailed Information":{"LU/NS Properties":\(counters)}}]
                    """),
            ]
        case "ssacli":
            return [
                "ctrl all show config detail": """
                Smart Array P420 in Slot 2
                   Controller Status: OK
                   Battery/Capacitor Status: \(pick("OK", "Failed (Replace Batteries)"))
                   Logical Drive: 1
                      Status: \(pick("OK", "Interim Recovery Mode", "Failed"))
                   physicaldrive 1I:1:1
                      Status: \(pick("OK", "Predictive Failure"))
                   physicaldrive 1I:1:2
                      Status: \(pick("OK", "Failed"))
                   physicaldrive 1I:1:3 (port 1I:box 1:bay 3, SAS HDD, 1 TB, OK, auto replace spare)
                """
            ]
        default:
            let head = "Controllers found: 2\nController information\nController Status : Optimal"
            return [
                "getconfig 1 AL nologs": head,
                "getconfig 2 AL nologs": """
                \(head)
                Logical devices/Failed/Degraded : \(pick("1/0/0", "1/0/1", "1/1/0"))
                Controller Battery Information
                   Status : \(pick("Optimal", "Failed"))
                Logical Device number 0
                   Status of Logical Device : \(pick("Optimal", "Degraded", "Failed"))
                Device #0
                   Device is a Hard drive
                   State : Online
                   S.M.A.R.T. warnings : \(pick("0", "2"))
                Device #1
                   Device is a Hard drive
                   State : \(pick("Online", "Failed"))
                Command completed successfully.
                """,
            ]
        }
    }
}
