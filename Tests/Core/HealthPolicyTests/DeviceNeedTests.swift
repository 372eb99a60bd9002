import HealthModel
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// Who needs a part, and what else of its group still works.
@Suite struct DeviceNeedTests {
    private typealias Bench = MeasurementBench

    private static func mirror(_ working: Int = 2, name: String = "md0") -> Carried {
        Carried(kind: .array, name: name, redundancy: Redundancy(members: 2, working: working, needed: 1))
    }

    /// Two drives, the first of which fails, and what each carries.
    private func assessment(
        of sda: Measurement = Bench.drive("sda", states: [.smartFailed]), and sdb: Measurement = Bench.drive("sdb"),
        _ carries: [Carried]?, second: [Carried]? = nil
    ) -> Assessment {
        var bench = Bench()
        bench.find(sda, sdb)
        if let carries {
            bench.use("sda", carries)
            bench.use("sdb", second ?? carries)
        }
        return bench.passes(3)
    }

    @Test func whatNothingIsKnownOfIsJudgedAsItStands() {
        #expect(assessment(nil).health == .red)
    }

    @Test(arguments: [
        ("/mnt/a", "/mnt/ab", false), ("/variant", "/dev/sdb", false), ("/mnt/a", "/mnt/a/db", true),
        ("/mnt/a", "/mnt/", true), ("/mnt/a", "/dev/my-vg/a", true), ("/mnt/a", "/dev/mapper/my--vg-a", true),
        ("/", "/data", true), ("/var/lib", "/data", true),
    ])
    func theClusterSaysWhichMountsAreNeeded(mount: String, path: String, isNeeded: Bool) {
        var bench = Bench()
        bench.find(Bench.drive("sda", states: [.smartFailed]))
        bench.use(
            "sda",
            [Carried(kind: .mapper, name: "my--vg-a", on: []), Carried(kind: .mount, name: mount, on: ["my--vg-a"])])
        bench.passes(3)
        #expect(bench.assessment.health == .red)
        bench.assessor.workloadUses(WorkloadPaths(named: [path]))
        #expect(bench.assessment.health == (isNeeded ? .red : .green))
        let words = bench.assessment.finding("drive.smart-failed")?.evidence.last ?? ""
        #expect(words.contains("disk.needed_mounts") != isNeeded)
    }

    @Test func aMirrorThatIsWholeMakesItDegraded() {
        let assessment = assessment([Self.mirror(), Carried(kind: .mount, name: "/srv")])
        #expect(assessment.health == .yellow)
        let finding = assessment.finding("drive.smart-failed")
        #expect(finding?.severity == .degraded)
        #expect(finding?.penalty == 15)
        #expect(finding?.evidence.last == "md0 works with 2 of 2 members and needs 1")
    }

    @Test func aMirrorThatWorksWithThisDriveAloneMakesNothingBetter() {
        let assessment = assessment([Self.mirror(1)])
        #expect(assessment.health == .red)
        #expect(
            assessment.finding("drive.smart-failed")?.evidence.last
                == "md0 works with 1 of 2 members and needs 1, so it cannot lose this one")
    }

    @Test func aMemberThatIsOutAlreadyIsNotCountedTwice() {
        let out = Bench.drive("sda", states: [.memberFailed, .smartFailed])
        #expect(assessment(of: out, [Self.mirror(1)]).health == .yellow)
    }

    @Test func aDriveThatIsBeingRebuiltIsNotCountedTwiceWhereItIsSo() {
        var rebuilt = Self.mirror(1)
        rebuilt.isSpare = true
        #expect(assessment([rebuilt], second: [Self.mirror(1)]).health == .yellow)
        #expect(assessment([rebuilt, Self.mirror(1, name: "md1")], second: [Self.mirror(1)]).health == .red)
    }

    @Test func twoFailingLegsOfOneMirrorAreFailing() {
        let assessment = assessment(and: Bench.drive("sdb", states: [.smartFailed]), [Self.mirror()])
        #expect(assessment.health == .red)
        #expect(assessment.findings.count { $0.severity == .failing } == 2)
        #expect(assessment.findings.first?.evidence.last == "2 members of md0 fail together")
    }

    @Test(arguments: [([], 1), ([.smartFailed], 0)] as [([StateName], Int)])
    func aFindingTellsWhatIsLeftOfAConfiguredGroup(other: [StateName], working: Int) throws {
        var configuration = AssessorConfiguration(requiredProbes: ["disk"], readingTimeToLive: .seconds(30))
        configuration.groups = [try #require(PartGroup("data=1:sda,sdb"))]
        var bench = Bench()
        bench.assessor = Assessor(configuration: configuration)
        bench.find(Bench.drive("sda", states: [.smartFailed]), Bench.drive("sdb", states: other))
        let finding = try #require(bench.passes(3).findings.first { $0.component.name == "sda" })
        let left = Redundancy(members: 2, working: working, needed: 1)
        #expect(bench.assessor.reserve(for: finding) == Reserve(group: "data", redundancy: left))
    }

    /// `bond-member-down` is said of the bond, which still works: its own failure is one more.
    @Test func aBondThatLostAMemberIsNotOutOfWork() {
        func link(_ name: String, _ states: [StateName]) -> Measurement {
            Measurement(
                component: Component(kind: .nic, id: name, name: name),
                quantities: [Quantity(.carrierChanges, 1, .count, kind: .counter)], states: states)
        }
        let rings = Carried(kind: .ring, name: "rings", redundancy: Redundancy(members: 2, working: 2, needed: 1))
        var bench = Bench(book: .standard)
        bench.find(link("bond0", [.bondMemberDown, .deviceFailed]), link("eth5", [.deviceFailed]))
        bench.use("bond0", kind: .nic, [rings])
        bench.use("eth5", kind: .nic, [rings])
        let failed = bench.passes(3).findings.filter { $0.rule == "link.device-failed" }
        #expect(failed.map(\.severity) == [.failing, .failing])
    }

    /// Its clients reach a service over the only link that carries it, or not at all.
    @Test(arguments: [(Carried.Kind.service, NodeHealth.red), (.replication, .yellow)])
    func theOnlyLinkOfAServiceFailsWithoutCarrier(carries: Carried.Kind, health: NodeHealth) {
        var bench = Bench(book: .standard)
        bench.find(Measurement(component: Component(kind: .nic, id: "eth0", name: "eth0"), states: [.carrierLost]))
        bench.use("eth0", kind: .nic, [Carried(kind: carries, name: "10.0.0.5")])
        // A cable that is put in anew takes a moment.
        #expect(bench.passes(3).health != .red)
        #expect(bench.passes(3).health == health)
        bench.find(Measurement(component: Component(kind: .nic, id: "eth1", name: "eth1"), states: [.carrierUp]))
        bench.use("eth1", kind: .nic, [Carried(kind: carries, name: "10.0.0.5")])
        #expect(bench.pass().health == .yellow)
    }

    @Test func aBridgeThatAGuestKeepsUpIsNoSecondLink() {
        var bench = Bench(book: .standard)
        let service = Carried(kind: .service, name: "br0")
        bench.find(
            Measurement(component: Component(kind: .nic, id: "eth0", name: "eth0"), states: [.carrierLost]),
            Measurement(component: Component(kind: .nic, id: "br0", name: "br0"), states: [.carrierUp]))
        bench.use("eth0", kind: .nic, [Carried(kind: .bridge, name: "br0"), service])
        bench.use("br0", kind: .nic, [service])
        #expect(bench.passes(6).health == .red)
    }

    @Test(arguments: [(["/mnt/a"], NodeHealth.green), (["/mnt/a", "/data"], .red)])
    func aFileSystemWithoutADriveIsNeededByWhereItIsMounted(points: [String], health: NodeHealth) {
        var bench = Bench(book: .standard)
        bench.assessor.workloadUses(WorkloadPaths(named: ["/data"]))
        let component = Component(kind: .fileSystem, id: "/mnt/a", name: "/mnt/a")
        bench.find(Measurement(component: component, states: [.remountedReadOnly]))
        bench.use("/mnt/a", kind: .fileSystem, points.map { Carried(kind: .mount, name: $0) })
        #expect(bench.passes(6).health == health)
    }

    @Test func theClustersAddressNamesTheLinkOfTheService() {
        func health(lost: [UInt8], other: [UInt8], named: String? = nil) -> NodeHealth {
            var bench = Bench(book: .standard)
            let service = ServiceAddress(name: "10.0.0.5", address: [10, 0, 0, 5], link: named)
            bench.assessor.workloadUses(WorkloadPaths(addresses: [service]))
            for (name, address) in [("eth0", lost), ("eth1", other)] {
                let component = Component(kind: .nic, id: name, name: name)
                bench.find(Measurement(component: component, states: [name == "eth0" ? .carrierLost : .carrierUp]))
                bench.uses[name] = DeviceUse(
                    component: component, carries: [], networks: [LinkNetwork(link: name, address: address, bits: 23)])
            }
            return bench.passes(6).health
        }
        #expect(health(lost: [10, 0, 1, 1], other: [10, 0, 2, 1]) == .red)
        #expect(health(lost: [10, 0, 2, 1], other: [10, 0, 1, 1]) == .yellow)
        #expect(health(lost: [10, 0, 0, 5], other: [10, 0, 0, 2]) == .yellow)
        #expect(health(lost: [10, 0, 0, 5], other: [10, 0, 2, 1]) == .red)
        #expect(health(lost: [10, 0, 0, 1], other: [10, 0, 0, 5]) == .yellow)
        #expect(health(lost: [10, 0, 0, 1], other: [10, 0, 0, 2]) == .yellow)
        #expect(health(lost: [10, 0, 0, 1], other: [10, 0, 0, 2], named: "eth0") == .red)
    }

    @Test func theUplinkOfTheGuestsIsALinkOfTheService() {
        /// eth0 has lost its carrier, and every other link has one.
        func assess(_ guests: [String]?, _ links: [String: [Carried]]) -> Assessment {
            var bench = Bench(book: .standard)
            bench.assessor.workloadUses(WorkloadPaths(links: guests))
            for (name, carries) in links {
                let component = Component(kind: .nic, id: name, name: name)
                bench.find(Measurement(component: component, states: [name == "eth0" ? .carrierLost : .carrierUp]))
                bench.uses[name] = DeviceUse(
                    component: component, carries: carries,
                    networks: name == "eth0" ? [LinkNetwork(link: name, address: [10, 0, 0, 1], bits: 24)] : nil)
            }
            return bench.passes(6)
        }
        let (bridge, vlan) = (Carried(kind: .bridge, name: "br0"), Carried(kind: .vlan, name: "eth0.7"))
        let single = assess(["br0"], ["eth0": [bridge], "br0": []])
        #expect(single.health == .red)
        #expect(assess(["br0"], ["eth0": [vlan, bridge], "eth0.7": [bridge], "br0": []]).health == .red)
        #expect(assess(["eth0"], ["eth0": []]).health == .red)
        #expect(assess(nil, ["eth0": [bridge], "br0": []]).health == .yellow)
        #expect(assess(["virbr0"], ["eth0": [bridge], "br0": []]).health == .yellow)
        let double = assess(["br0"], ["eth0": [bridge], "eth1": [bridge], "br0": []])
        #expect(double.health == .yellow)
    }

    @Test func twoFailingDrivesOfTwoMirrorsAreDegraded() {
        let assessment = assessment(
            and: Bench.drive("sdb", states: [.smartFailed]), [Self.mirror()],
            second: [Self.mirror(name: "md1")])
        #expect(assessment.health == .yellow)
    }

    @Test func twoOfADoubleParityArrayMayGo() {
        let array = Carried(kind: .array, name: "md0", redundancy: Redundancy(members: 4, working: 4, needed: 2))
        #expect(assessment(and: Bench.drive("sdb", states: [.smartFailed]), [array]).health == .yellow)
    }

    @Test func aSpareDriveMovesNothing() {
        let assessment = assessment([
            Carried(kind: .blockDevice, name: "sda"), Carried(kind: .partition, name: "sda1"),
        ])
        #expect(assessment.health == .green)
        #expect(assessment.finding("drive.smart-failed")?.severity == .advisory)
        #expect(
            assessment.finding("drive.smart-failed")?.evidence.last == "no known workload depends on it")
    }

    @Test func oneUnprotectedLayerIsEnough() {
        let swap = Carried(kind: .swap, name: "sda2", on: ["sda2-part"])
        let layers = [
            Carried(kind: .partition, name: "sda1", on: []), Carried(kind: .partition, name: "sda2-part", on: []),
            Carried(
                kind: .array, name: "md0", redundancy: Redundancy(members: 2, working: 2, needed: 1), on: ["sda1"]),
            Carried(kind: .mount, name: "/srv", on: ["md0"]),
        ]
        #expect(assessment(layers).health == .yellow)
        #expect(assessment(layers + [swap]).health == .red)
    }

    @Test func layersThatGoRoundInACircleEnd() {
        let loop = [
            Carried(kind: .mapper, name: "a", on: ["b"]), Carried(kind: .mapper, name: "b", on: ["a"]),
        ]
        #expect(assessment(loop).health == .red)
    }

    @Test func thePathsOfAMultipathDeviceLeadToTheSameDrive() {
        let paths = Carried(kind: .mapper, name: "mpatha", redundancy: Redundancy(members: 2, working: 2, needed: 1))
        #expect(assessment([paths], second: [Self.mirror()]).health == .red)
        #expect(assessment([paths], second: [paths]).health == .yellow, "a mirror of the device mapper")
    }

    @Test func aReplicaOnAnotherNodeIsNoReasonToStay() {
        let drbd = Carried(kind: .drbd, name: "r0", redundancy: Redundancy(members: 2, working: 2, needed: 1))
        #expect(assessment([drbd]).health == .red)
    }

    @Test func aBondThatGoesOnIsDegradedAndOneThatDoesNotIsFailing() {
        func health(_ working: Int, lost: [String]) -> NodeHealth {
            var bench = Bench(probe: "disk")
            for name in ["eth0", "eth1"] {
                bench.find(
                    Measurement(
                        component: Component(kind: .nic, id: name, name: name),
                        states: [lost.contains(name) ? .carrierLost : .carrierUp]))
                bench.use(
                    name, kind: .nic,
                    [
                        Carried(
                            kind: .bond, name: "bond0",
                            redundancy: Redundancy(members: 2, working: working, needed: 1)),
                        Carried(kind: .service, name: "10.0.0.5"),
                    ])
            }
            return bench.passes(3).health
        }
        #expect(health(2, lost: []) == .green)
        #expect(health(1, lost: ["eth0"]) == .yellow)
        #expect(health(0, lost: ["eth0", "eth1"]) == .red)
    }

    @Test func nonsenseNumbersNeverMakeAnythingSpare() {
        for redundancy in [
            Redundancy(members: 2, working: Int.min, needed: Int.max), Redundancy(members: 0, working: 5, needed: 0),
            Redundancy(members: 2, working: 0, needed: 0), Redundancy(members: 2, working: -1, needed: -5),
        ] {
            #expect(assessment([Carried(kind: .array, name: "md0", redundancy: redundancy)]).health == .red)
        }
    }

    @Test func whatCorruptsDataIsNeverTalkedDown() {
        let book = MeasurementBook(
            rows: [MeasurementBook.row("drive.lies", .failed, consequence: .corruptsData, when: .says(.smartFailed))])
        var bench = Bench(book: book)
        bench.find(Bench.drive("sda", states: [.smartFailed]))
        bench.use("sda", [Self.mirror()])
        #expect(bench.pass().findings.first?.consequence == .corruptsData)
        #expect(bench.assessment.health == .red)
    }

    @Test func aUseThatIsNotToldAnyMoreIsForgotten() {
        var bench = Bench()
        bench.find(Bench.drive("sda", states: [.smartFailed]))
        bench.use("sda", [])
        #expect(bench.pass().health == .green)
        bench.uses = [:]
        #expect(bench.pass().health == .red)
    }

    @Test func aStickThatNobodyUsedMayGo() {
        var bench = Bench()
        bench.find(Bench.drive("sda"), Bench.drive("stick"))
        bench.use("stick", [])
        bench.pass()
        bench.found["stick"] = nil
        bench.uses = [:]
        for _ in 1...5 { #expect(bench.pass(after: 1000, nextWithin: 1200).health == .green) }
        #expect(bench.assessment.finding("read.part-vanished")?.severity == .advisory)
    }

    @Test func aLegThatIsGoneIsMeasuredByWhatItsMirrorSaysNow() {
        var bench = Bench()
        bench.find(Bench.drive("sda"), Bench.drive("sdb"))
        bench.use("sda", [Self.mirror()])
        bench.use("sdb", [Self.mirror()])
        bench.pass()
        bench.find(Bench.drive("sda", states: [.smartFailed]))
        bench.found["sdb"] = nil
        bench.uses["sdb"] = nil
        bench.use("sda", [Self.mirror(1)])
        #expect(bench.passes(3).health == .red, "the last leg fails")
    }

    // MARK: - Points

    @Test func oneDriveTakesPointsOnce() {
        var bench = Bench()
        bench.find(Bench.drive("sda", [Quantity(.pendingSectors, 3, .count)], states: [.smartFailed]))
        let assessment = bench.passes(3)
        #expect(assessment.findings.count == 2)
        #expect(assessment.score == HealthScore(points: 50))
    }

    @Test func aDriveUnderTwoNamesWithOneSerialNumberTakesPointsOnce() {
        var bench = Bench()
        bench.find(
            Bench.drive("sda", states: [.smartFailed], serial: "S1"),
            Bench.drive("slot3", states: [.smartFailed], serial: "S1"))
        #expect(bench.passes(3).score == HealthScore(points: 50))
        bench.find(Bench.drive("slot3", states: [.smartFailed], serial: "S2"))
        #expect(bench.passes(3).score == HealthScore(points: 0))
    }

    @Test func anArrayThatIsShortOfTheFailingDriveTakesNoPointsOfItsOwn() {
        var bench = Bench()
        bench.find(
            Bench.drive("sda", states: [.smartFailed, .memberFailed]),
            Measurement(component: Component(kind: .array, id: "uuid", name: "md0"), states: [.arrayDegraded]))
        bench.use("sda", [Self.mirror(1)])
        let assessment = bench.passes(3)
        #expect(Set(assessment.confirmedRules) == ["drive.smart-failed", "array.degraded"])
        #expect(assessment.score == HealthScore(points: 85))
        bench.find(Bench.drive("sda"))
        #expect(bench.passes(3).score == HealthScore(points: 85), "its own points, now that no leg has any")
    }

    @Test func aFindingOfTheCommonLegMakesTheScoreNoBetter() {
        var bench = Bench()
        let names = ["md0", "md1", "md2"]
        for name in names {
            bench.find(Measurement(component: Component(kind: .array, id: name, name: name), states: [.arrayDegraded]))
        }
        bench.find(Bench.drive("sda"))
        bench.use("sda", names.map { Self.mirror(1, name: $0) })
        #expect(bench.passes(3).score == HealthScore(points: 55))
        bench.find(Bench.drive("sda", states: [.smartFailed, .memberFailed]))
        #expect(bench.passes(3).score == HealthScore(points: 55))
    }
}
