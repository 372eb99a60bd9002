import Cluster
import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import Operations

/// What is said of a split, of a BMC that dies with its server, and of sbd.
@Suite struct SurvivalCheckTests {
    private func configuration(
        options: [String: String] = [:], delay: String? = nil, otherDelay: String? = nil, priority: Int? = nil,
        levels: String = "", address: String? = nil, defaults: String = "", shared: Bool = false, more: String = ""
    ) -> [UInt8] {
        func pairs(_ values: [String: String]) -> String {
            values.sorted { $0.key < $1.key }.map { key, value in
                "<nvpair id=\"\(key)\" name=\"\(key)\" value=\"\(value)\"/>"
            }.joined()
        }
        func device(_ node: String, _ delay: String?) -> String {
            let nodes = shared ? "node-a node-b" : node
            let values = [
                "pcmk_host_list": nodes, "pcmk_delay_base": delay, "ip": address, "pcmk_list_action": "monitor",
                "bmc_identity": "none/4753/3842/35",
            ].compactMapValues { $0 }
            return """
                <primitive id="fence-\(node)" class="stonith" type="fence_forewarn">
                <instance_attributes id="o-\(node)">\(pairs(values))</instance_attributes>
                <meta_attributes id="m-\(node)">\(pairs(["forewarn-power-off-ms": "124"]))</meta_attributes></primitive>
                """
        }
        let meta = priority.map { "<meta_attributes id=\"m\">\(pairs(["priority": "\($0)"]))</meta_attributes>" } ?? ""
        return Array(
            """
            <cib><configuration>
            <crm_config><cluster_property_set id="c">\(pairs(options))</cluster_property_set></crm_config>
            <nodes><node id="1" uname="node-a"/><node id="2" uname="node-b"/></nodes>
            <resources>\(more)\(device("node-a", delay))\(shared ? "" : device("node-b", otherDelay))
            <group id="svc"><primitive id="vip" class="ocf" type="IPaddr2">\(meta)</primitive></group></resources>
            <rsc_defaults><meta_attributes id="d">\(defaults)</meta_attributes></rsc_defaults>
            <fencing-topology>\(levels)</fencing-topology>
            </configuration></cib>
            """.utf8)
    }

    private func check(_ document: [UInt8]) throws -> SurvivalCheck {
        SurvivalCheck(try CIBReading(XMLTree(parsing: document)))
    }

    private func commands(_ rows: [Check]) -> [String] {
        rows.filter { !["second-level", "switch-restart"].contains($0.code) }.flatMap(\.commands)
    }

    @Test func theAdviceUsesTheOptionNameInEffect() throws {
        let renamed = try check(configuration(options: ["stonith-enabled": "true", "fencing-enabled": "false"]))
        #expect(commands(renamed.rows(for: "node-a")).contains("crm_attribute --name fencing-enabled --update true"))
    }

    @Test func templatesAndReferencesAreFollowed() throws {
        let document = configuration(
            address: "bmc", defaults: "<nvpair id='p' name='promotable' value='true'/>",
            more:
                "<template id='t' class='stonith' type='fence_forewarn'><instance_attributes id-ref='o-node-a'/></template>"
                + "<primitive id='spare' template='t'><instance_attributes id='i'><nvpair id='n' name='ip' value='own'/>"
                + "</instance_attributes></primitive><clone id='db'><meta_attributes id-ref='d'/></clone>")
        let device = try #require(ConfiguredDevice.devices(in: document).first)
        #expect(device.id == "spare" && device.targets == ["node-a"] && device.options["ip"] == Array("own".utf8))
    }

    private func advice(_ document: [UInt8], busiest: String? = nil, qdevice: Bool? = nil) throws -> [String] {
        var check = try check(document)
        check.busiest = busiest
        check.usesQuorumDevice = qdevice
        return check.rows(for: "node-a").filter { $0.code == "fencing-delays" }
            .flatMap { [$0.status.rawValue] + $0.remedy.settings.map { "\($0.name)=\($0.value)" } }
    }

    @Test func theFixedDelayGoesToTheNodeThatRunsLess() throws {
        for (busiest, idle) in [("node-a", "node-b"), ("node-b", "node-a")] {
            var bare = try check(configuration(priority: 10))
            bare.busiest = busiest
            #expect(
                commands(bare.rows(for: "node-a")) == [
                    "crm_resource --resource fence-\(idle) --set-parameter pcmk_delay_base --parameter-value 4s",
                    "crm_attribute --name priority-fencing-delay --update 8s",
                ])
            let done = configuration(options: ["priority-fencing-delay": "8s"], delay: "4s")
            #expect(try advice(done, busiest: busiest) == ["ok"])
        }
    }

    @Test func equalDelaysDecideNothing() throws {
        let options = ["priority-fencing-delay": "8s"]
        #expect(
            try advice(configuration(options: options, delay: "4s", otherDelay: "4s")) == [
                "fail", "pcmk_delay_base=0s",
            ])
        let map = "node-a:0s;node-b:4s"
        #expect(
            try advice(configuration(options: options, delay: "4s", shared: true)) == [
                "fail", "pcmk_delay_base=\(map)",
            ])
        #expect(try advice(configuration(options: options, delay: map, shared: true)) == ["ok"])
    }

    @Test func theDelaysFollowTheMeasuredPowerOffTime() throws {
        let short = configuration(options: ["priority-fencing-delay": "8s"], otherDelay: "4s")
        let longer = ["pcmk_delay_base=9s", "priority-fencing-delay=18s"]
        #expect(try advice(short.replacing("124".utf8, with: "5200".utf8)) == ["fail"] + longer)
        #expect(try advice(short.replacing("124".utf8, with: "".utf8)) == ["warn"] + longer)
        let long = configuration(options: ["priority-fencing-delay": "16s"], otherDelay: "8s")
        #expect(try advice(long) == ["ok", "pcmk_delay_base=4s", "priority-fencing-delay=8s"])
        #expect(try advice(long.replacing("pcmk_delay_base".utf8, with: "pcmk_delay_max".utf8)).first == "warn")
    }

    @Test func onlyAMeasurementShortensAMargin() throws {
        let slow = configuration(otherDelay: "20s").replacing("124".utf8, with: "".utf8)
        #expect(try advice(slow) == ["warn", "stonith-timeout=100s", "priority-fencing-delay=40s"])
        let half = configuration(options: ["priority-fencing-delay": "40s"], otherDelay: "20s")
            .replacing("124".utf8, with: "".utf8, maxReplacements: 1)
        #expect(try advice(half) == ["ok", "stonith-timeout=90s", "priority-fencing-delay=24s"])
        var unasked = try check(slow)
        unasked.totem = TotemTimes("quorum {\ndevice {\n}\n}\n")
        #expect(unasked.rows(for: "node-a").flatMap(\.remedy.settings) == [])
    }

    @Test func aQuorumDeviceNeedsNoDelayUnlessQuorumIsIgnored() throws {
        #expect(try advice(configuration(), qdevice: true) == ["ok"])
        #expect(try advice(configuration(delay: "4s"), qdevice: true) == ["ok", "pcmk_delay_base=0s"])
        #expect(try advice(configuration(options: ["no-quorum-policy": "ignore"]), qdevice: true).first == "fail")
    }

    @Test func theSettingsOfSBDAreAlsoFoundInSysconfig() throws {
        let path = "/tmp/forewarn-sbd-\(UInt64.random(in: 0...UInt64.max))"
        try PrivateFile.replace(path, with: Array("SBD_DEVICE=/dev/sdz\n".utf8))
        defer { try? FileName.remove(path) }
        let found = SBDSettings.read(SBDSettings.standardPaths.map { $0 == "/etc/sysconfig/sbd" ? path : path + $0 })
        #expect(found?.devices == ["/dev/sdz"] && found?.path == path)
    }

    /// A power strip for both nodes as the second level has no delay, and need not have one.
    @Test func theDelayOfTheFirstLevelDecides() throws {
        let strip = """
            <primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes id="o"><nvpair id="h" \
            name="pcmk_host_list" value="node-a node-b"/><nvpair id="l" name="pcmk_list_action" value="monitor"/>\
            </instance_attributes></primitive>
            """
        let levels = ["node-a", "node-b"].map {
            "<fencing-level id=\"1\" target=\"\($0)\" index=\"1\" devices=\"fence-\($0)\"/>"
                + "<fencing-level id=\"2\" target=\"\($0)\" index=\"2\" devices=\"pdu\"/>"
        }.joined()
        let options = ["priority-fencing-delay": "8s"]
        let document = configuration(options: options, delay: "4s", priority: 10, levels: levels, more: strip)
        #expect(commands(try check(document).rows(for: "node-a")) == [])
    }

    @Test func aBMCThatNobodyEnrolledIsNamed() throws {
        func isNamed(_ document: [UInt8]) throws -> Bool {
            try check(document).rows(for: "node-b").contains {
                !$0.isGood && $0.code == "enrolment" && $0.subject == "fence-node-b"
            }
        }
        #expect(try !isNamed(configuration()))
        let bare = String(decoding: configuration(), as: UTF8.self).replacing("bmc_identity", with: "other")
        #expect(try isNamed(Array(bare.utf8)))
    }

    /// stonith_admin(8) --query is content with `list` where `monitor` fails.
    @Test func aDeviceWhoseTestTellsNothingIsNamed() throws {
        let document = configuration(options: ["priority-fencing-delay": "8s"], delay: "4s", priority: 10)
        let text = String(decoding: document, as: UTF8.self).replacing("pcmk_list_action", with: "other")
        #expect(
            commands(try check(Array(text.utf8)).rows(for: "node-a")) == [
                "crm_resource --resource fence-node-a --set-parameter pcmk_list_action --parameter-value monitor"
            ])
    }

    @Test func whatTheClusterSaysForAllResourcesCounts() throws {
        let options = ["priority-fencing-delay": "8s"]
        let defaults = "<nvpair id=\"p\" name=\"priority\" value=\"1\"/>"
        let all = try check(configuration(options: options, delay: "4s", defaults: defaults))
        #expect(commands(all.rows(for: "node-a")) == [])
        let off = try check(
            configuration(
                options: ["stonith-enabled": "false", "priority-fencing-delay": "8s"], delay: "4s", priority: 1))
        #expect(off.rows(for: "node-a").first?.text == "No node can be fenced: stonith-enabled is false.")
    }

    @Test func oneWayIsNotEnoughForALostSupply() throws {
        #expect(try check(configuration()).rows(for: "node-a").last?.text.contains("If node-a loses its power") == true)
        let levels = "<fencing-level id=\"1\" target=\"node-a\" index=\"1\" devices=\"fence-node-a\"/>"
        #expect(try check(configuration(levels: levels)).rows(for: "node-a").last?.isGood == false)
        let second = levels + "<fencing-level id=\"2\" target=\"node-a\" index=\"2\" devices=\"pdu\"/>"
        #expect(try check(configuration(levels: second)).rows(for: "node-a").last?.isGood == false, "there is no pdu")
        for (type, isGood) in [("fence_apc", true), ("fence_kdump", false)] {
            let pdu = "<primitive id=\"pdu\" class=\"stonith\" type=\"\(type)\"/>"
            let row = try check(configuration(levels: second, more: pdu)).rows(for: "node-a").last
            #expect(row?.isGood == isGood, "\(type)")
        }
        // Both devices lead to one BMC.
        let same = levels + "<fencing-level id=\"2\" target=\"node-a\" index=\"2\" devices=\"fence-node-b\"/>"
        let one = try check(configuration(levels: same, address: "192.0.2.1"))
        #expect(one.rows(for: "node-a").last?.isGood == false)
        let pattern = levels + "<fencing-level id=\"2\" target-pattern=\"node-b.*\" index=\"2\" devices=\"pdu\"/>"
        #expect(try check(configuration(levels: pattern)).rows(for: "node-a").last?.isGood == false)
        let sbd = ["have-watchdog": "true", "stonith-watchdog-timeout": "10s"]
        var watchdog = try check(configuration(options: sbd))
        #expect(watchdog.rows(for: "node-a").last?.isGood == false, "nobody decides a split")
        watchdog.totem = TotemTimes("quorum {\n  device {\n    model: net\n  }\n}\n")
        #expect(watchdog.rows(for: "node-a").last?.isGood == true)
    }

    private func watchdogRows(
        _ settings: String, options: [String: String] = [:], corosync: String = "", disk: [UInt8]? = nil
    ) throws -> [Check] {
        var check = try check(
            configuration(
                options: options.merging(["have-watchdog": "true", "priority-fencing-delay": "8s"]) { $1 }, delay: "3s",
                priority: 1))
        check.sbd = SBDSettings(settings)
        check.totem = TotemTimes(corosync)
        check.watchdogs = ["watchdog0"]
        for device in check.sbd?.devices ?? [] { check.disks[device] = disk.flatMap { SBDDisk($0) } }
        return Array(check.rows(for: "node-a").filter { $0.code != "switch-restart" }.dropFirst(2))
    }

    @Test func sbdWithoutADiskNeedsAThirdVoteAndTime() throws {
        let alone = try watchdogRows("SBD_WATCHDOG_TIMEOUT=5\n")
        #expect(alone.map { $0.text.contains("cannot decide a split of two nodes") } == [true] && commands(alone) == [])
        let device = "quorum {\n  device {\n    model: net\n    sync_timeout: 4000\n  }\n}\n"
        let untimed = try watchdogRows("SBD_WATCHDOG_TIMEOUT=5", corosync: device)
        #expect(commands(untimed) == ["crm_attribute --name stonith-watchdog-timeout --update 10s"])
        let good = try watchdogRows(
            "# SBD_DEVICE=/dev/sdz\nSBD_WATCHDOG_TIMEOUT=\"5\"", options: ["stonith-watchdog-timeout": "-1"],
            corosync: device)
        #expect(good.map(\.isGood) == [true])
        // Corosync waits for the device's word for 30 s unless told otherwise.
        let impatient = try watchdogRows(
            "SBD_WATCHDOG_TIMEOUT=5", options: ["stonith-watchdog-timeout": "-1"],
            corosync: "quorum {\n  device {\n    model: net\n  }\n}\n")
        #expect(impatient.first?.text.contains("SBD_WATCHDOG_TIMEOUT=35") == true)
        // 1.2 times 60 s, and 2.2 times the token of 10 s.
        let slow = try watchdogRows(
            "SBD_WATCHDOG_TIMEOUT=30", options: ["stonith-watchdog-timeout": "60"],
            corosync: "totem {\n  token: 10000\n}\n" + device)
        #expect(commands(slow) == ["crm_attribute --name stonith-timeout --update 95s"])
    }

    /// The head of a disk that sbd 1.5.2 made with `sbd -d DEVICE -1 15 -4 30 create`.
    private static let header: [UInt8] =
        Array("SBD_SBD_".utf8) + [2, 0xFF, 0, 0, 0, 0, 2, 0, 0, 0, 0, 15, 0, 0, 0, 2, 0, 0, 0, 1, 0, 0, 0, 30]

    @Test func theTimesOfADiskAreItsOwn() throws {
        #expect(SBDDisk(Self.header)?.watchdog == .seconds(15) && SBDDisk(Self.header)?.messageWait == .seconds(30))
        let settings = "SBD_DEVICE=\"/dev/disk/by-id/x\"\n"
        #expect(try watchdogRows(settings, disk: Self.header).map(\.isGood) == [true])
        let assumed = try watchdogRows(settings, options: ["stonith-watchdog-timeout": "10s"], disk: Self.header)
        #expect(commands(assumed) == ["crm_attribute --name stonith-watchdog-timeout --update 0"])
        var short = Self.header
        short[31] = 20
        #expect(try watchdogRows(settings, disk: short).first?.text.contains("less than twice") == true)
        #expect(try watchdogRows(settings, disk: Array("nothing".utf8)).first?.text.contains("no header") == true)
    }

    @Test func timesAreReadAsPacemakerReadsThem() {
        let known: [(String, Duration?)] = [
            ("3", .seconds(3)), ("3s", .seconds(3)), ("1500ms", .milliseconds(1500)), ("2 min", .seconds(120)),
            ("1h", .seconds(3600)), ("", nil), ("soon", nil), ("-1", nil),
        ]
        for (text, duration) in known { #expect(ClusterTime.duration(text) == duration, "\(text)") }
    }

    @Test(arguments: [
        ("/dev/null", false), ("/dev/watchdog1", false), ("/dev/watchdog", true), ("/dev/watchdog0", true),
    ])
    func sbdHasToFeedAWatchdogThatIsThere(device: String, isThere: Bool) throws {
        let rows = try watchdogRows("SBD_WATCHDOG_DEV=\(device)")
        #expect(rows.contains { $0.text.contains("SBD_WATCHDOG_DEV") } == !isThere)
    }

    /// As it is usual with fence_ipmilan. The node of the services would shoot after 15 s, and the other after 6.
    @Test func theAgentsOwnDelayCounts() throws {
        let document = configuration(options: ["priority-fencing-delay": "8s"], delay: "15", priority: 10)
        let own = document.replacing("pcmk_delay_base".utf8, with: "delay".utf8)
        #expect(try advice(own) == ["warn", "delay=0", "pcmk_delay_base=4s"])
    }

    @Test func aDelayOfADeviceThatIsNotAskedFirstDecidesNoSplit() throws {
        let strip = """
            <primitive id="strip" class="stonith" type="fence_apc"><instance_attributes id="s">
            <nvpair id="s1" name="pcmk_delay_max" value="3s"/></instance_attributes></primitive>
            """
        let rows = try check(configuration(more: strip)).rows(for: "node-a")
        #expect(rows.contains { $0.text.contains("could power each other off") })
    }

    @Test func aLevelWhoseDeviceIsForTheOtherNodeIsNoSecondWay() throws {
        let levels = """
            <fencing-level id="1" target="node-a" index="1" devices="fence-node-a"/>
            <fencing-level id="2" target="node-a" index="2" devices="fence-node-b"/>
            """
        #expect(try check(configuration(levels: levels)).rows(for: "node-a").last?.isGood == false)
    }

    @Test(arguments: [("pdu", "Started", true), ("pdu", "Stopped", false), ("fence-node-a,pdu", "Started", false)])
    func aSecondWayIsEnabledAndDoesWithoutTheFirst(second: String, role: String, isGood: Bool) throws {
        let pdu = """
            <primitive id="pdu" class="stonith" type="fence_apc"><meta_attributes id="m">
            <nvpair id="r" name="target-role" value="\(role)"/></meta_attributes></primitive>
            """
        let levels = """
            <fencing-level id="1" target="node-a" index="1" devices="fence-node-a"/>
            <fencing-level id="2" target="node-a" index="2" devices="\(second)"/>
            """
        #expect(try check(configuration(levels: levels, more: pdu)).rows(for: "node-a").last?.isGood == isGood)
    }

    @Test func aNodeThatNobodyCanFenceWinsEverySplit() throws {
        let whole = configuration(options: ["priority-fencing-delay": "8s"], delay: "4s", priority: 10)
        let rows = try check(whole.replacing(#"value="node-b""#.utf8, with: #"value="other""#.utf8)).rows(for: "node-a")
        #expect(rows.first?.text.contains("node-b has no enabled") == true && !rows.contains { $0.isGood })
    }

    @Test(arguments: [("127.0.0.1", false), ("localhost", false), ("127.0.0.2", true)])
    func anotherProtocolToTheSameBMCIsNoSecondWay(host: String, isGood: Bool) throws {
        let redfish = """
            <primitive id="redfish" class="stonith" type="fence_redfish"><instance_attributes id="r">
            <nvpair id="r1" name="ip" value="\(host)"/><nvpair id="r2" name="ipport" value="443"/>
            <nvpair id="r3" name="pcmk_host_list" value="node-a"/></instance_attributes></primitive>
            """
        let document = configuration(address: "127.0.0.9", more: redfish)
            .replacing("127.0.0.9".utf8, with: "127.0.0.1".utf8, maxReplacements: 1)
        let rows = try check(document).rows(for: "node-a")
        #expect(rows.last?.isGood == isGood)
    }

    /// A directory stands for a file that is closed to this user: root may read every file.
    @Test func aConfigurationThatCannotBeReadMayHaveAQuorumDevice() {
        #expect(TotemTimes.read("/").mayHaveQuorumDevice && !TotemTimes.read("/").hasQuorumDevice)
        #expect(!TotemTimes.read("/no/corosync.conf").mayHaveQuorumDevice)
    }
}
