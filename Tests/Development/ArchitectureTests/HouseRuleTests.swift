import FoundationEssentials
import Testing

@Suite struct HouseRuleTests {
    @Test func executablesContainNoLogic() throws {
        let executables: Set<String> = [
            "forewarnd", "forewarn", "forewarn-probe", "forewarn-actuator", "fence_forewarn", "forewarn-monitor",
            "forewarn-kubernetes", "forewarn-stall",
        ]
        for file in try SourceTree.read("Sources").files where executables.contains(file.target) {
            #expect(file.lines.count < 81, "\(file.path) has \(file.lines.count) lines")
        }
    }

    /// Whoever edits the CIB may look for the element to edit. What a constraint or a resource means is read in `CIB` alone.
    @Test func noCheckReadsResourcesOrConstraintsAsXML() throws {
        for file in try SourceTree.read("Sources").files where !file.path.contains("/Cluster/CIB/") {
            let isCheck = ["/Cluster/Checks/", "/Cluster/Reading/", "/Cluster/Repairs/", "/Doctor/"].contains(
                where: file.path.contains)
            let words =
                [#"["with-rsc"]"#, #"["sequential"]"#, #"["promotable"]"#]
                + (isCheck ? [#"section("constraints")"#, #"section("resources")"#] : [])
            #expect(!file.lines.contains { line in words.contains(where: line.contains) }, "\(file.path)")
        }
    }

    /// Pacemaker's commands run in one place. Beside it only the fence agent's password script and
    /// `PacemakerWitness` and, in C, the children of `forewarn-probe` are started. `stonith_admin --confirm` declares a
    /// node safely down without switching it off and is spelled only in the advice for operators.
    @Test func onlyTheClusterRunsCommandsAndNothingConfirmsByHand() throws {
        for file in try SourceTree.read("Sources").files {
            let text = file.lines.filter { !$0.drop(while: { $0 == " " }).hasPrefix("//") }.joined(separator: "\n")
            #expect(
                !text.contains("--confirm") || file.path.hasSuffix("ClusterFacts/ManualFencing.swift"), "\(file.path)")
            #expect(file.target != "Cluster" || !text.contains("ManualFencing"), "\(file.path)")
            #expect(!text.contains("/dev/watchdog"), "\(file.path)")
            if file.target != "Cluster" && file.target != "HealthTestKit" {
                for word in ["posix_spawn(", "posix_spawnp(", "fork(", "popen(", "system("] {
                    #expect(!Self.names(word, in: text), "\(file.path) contains \(word)")
                }
            }
        }
    }

    @Test func eachToolHasOneWayToBeCalled() throws {
        let tools = [
            "cibadmin", "crm_attribute", "crm_mon", "crm_resource", "crm_simulate", "stonith_admin", "attrd_updater",
        ]
        let calls = tools.flatMap { ["\"\($0)\"", "bin/\($0)\""] } + ["PacemakerCommand("]
        for file in try SourceTree.read("Sources").files where file.target == "Operations" {
            let text = file.lines.joined(separator: "\n")
            #expect(calls.filter { text.contains($0) } == [], "\(file.path) must use ClusterAccess")
            #expect(!text.contains("[\"virsh\"") || file.path.hasSuffix("/Hypervisor.swift"), "\(file.path)")
        }
    }

    /// The word by itself: `udev_device_get_subsystem(` starts no process.
    private static func names(_ word: String, in text: String) -> Bool {
        text.ranges(of: word).contains { range in
            guard range.lowerBound > text.startIndex else { return true }
            let before = text[text.index(before: range.lowerBound)]
            return !(before.isLetter || before.isNumber || before == "_")
        }
    }

    @Test func nothingTrapsOnInput() throws {
        for file in try SourceTree.read("Sources").files {
            for (index, line) in file.lines.enumerated() {
                let code = line.prefix(while: { $0 != "/" })
                for word in ["try!", "fatalError(", " as! "] {
                    #expect(!code.contains(word), "\(file.path):\(index + 1)")
                }
            }
        }
    }

    /// An action is decided in the policy: its initialiser is not visible to any other module.
    @Test func onlyThePolicyCanMakeAnAction() throws {
        let url = URL(filePath: "\(SourceTree.root)/Sources/Core/HealthPolicy/Decision/Action.swift")
        let text = String(decoding: try Data(contentsOf: url), as: UTF8.self)
        #expect(text.contains("    init(_ kind: Kind"))
        #expect(!text.contains("package init") && !text.contains("public init"))
    }
}
