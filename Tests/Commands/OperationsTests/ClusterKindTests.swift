import AgentAPI
import Cluster
import HealthModel
import HealthTestKit
import PowerControl
import Testing

@testable import Operations

/// Ways to fence and to arrange services that differ from the manual's, each in a healthy and a faulty form.
@Suite struct ClusterKindTests {
    struct Kind: CustomTestStringConvertible {
        let testDescription: String
        let script: String
        /// Doctor's failures, all of them.
        let failures: [String]
        /// Among the warnings.
        var warning: String?
        /// In the text or the commands of a finding.
        var words = ""

        init(_ name: String, _ script: String, fails: [String] = [], warns: String? = nil, says: String = "") {
            (testDescription, self.script, failures, warning, words) = (name, script, fails, warns, says)
        }
    }

    /// Shell functions for a pair that is configured by the manual.
    static let prelude = #"""
        rsc() { id=$1 agent=$2; shift 2; IFS=:; set -- $agent "$@"; unset IFS
          if [ "$1" = stonith ]; then head="class='stonith' type='$2'"; shift 2
          else head="class='ocf' provider='$1' type='$2'"; shift 2; fi
          pairs=; for pair; do pairs="$pairs<nvpair id='$id-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
          echo "<primitive id='$id' $head><instance_attributes id='$id-i'>$pairs</instance_attributes>
            <operations><op id='$id-m' name='monitor' interval='60s'/></operations></primitive>"; }
        new() { add resources "$(rsc "$@")"; }
        meta() { crm_resource -r "$1" --meta -p "$2" -v "$3"; }
        param() { crm_resource -r "$1" -p "$2" -v "$3"; }
        drop() { cibadmin -D --force --xpath "$1"; }
        no_levels() { drop //fencing-topology; drop "//clone[@id='pdus']"; }
        by_priority() { crm_attribute -n priority-fencing-delay -v 18s; crm_attribute -t rsc_defaults -n priority -v 10
          crm_attribute -n stonith-timeout -D; }
        pacemaker_delays() { by_priority; for n in a b; do param fence-node-$n head_start off; param fence-node-$n delay 0; done
          param fence-node-b pcmk_delay_base 9s; }
        no_devices() { by_priority; no_levels; for n in a b; do drop "//*[@id='fence-node-$n-place']"; drop "//primitive[@id='fence-node-$n']"; done
          for i in 1 2 3 4 5 6; do drop "//lrm_resource[starts-with(@id,'fence-') or starts-with(@id,'pdu')]" 2>/dev/null || :; done; }
        ban() { add constraints "<rsc_location id='$1-off-$2' rsc='$1' node='$2' score='-INFINITY'/>"; }
        attr() { cibadmin -M -c -o status -X "<status><node_state id='$1'><transient_attributes id='$1'><instance_attributes id='status-$1'>
          <nvpair id='t$1-$4' name='$2' value='$3'/></instance_attributes></transient_attributes></node_state></status>"; }
        drbd() { add resources "<clone id='data'>$(rsc drbd linbit:drbd drbd_resource=r0)</clone>"; meta data promotable true
          for n in a b; do crm_attribute -N node-$n -n master-drbd -v 10000; done; }
        follow() { add constraints "<rsc_colocation id='$1-with' rsc='$1' with-rsc='data' with-rsc-role='$2' score='INFINITY'/>"; }
        after() { add constraints "<rsc_order id='$1-after' first='data' first-action='$2' then='$1' then-action='start'/>"; }
        third() { add nodes "<node id='3' uname='node-c'/>"; crm_attribute -N node-c -n standby -v on; settle -u node-c
          new fence-node-c stonith:fence_ipmilan ip=192.0.2.3 pcmk_host_list=node-c pcmk_list_action=monitor; }

        """#

    static let both = ["fail fence-device node-a", "fail fence-device node-b"]

    static let kinds: [Kind] = [
        Kind(
            "sbd that lists its nodes", "no_devices; new sbd stonith:fence_sbd devices=/dev/sdb pcmk_delay_max=30",
            warns: "fencing-delays "),
        Kind("fence_mpath with a map", "no_devices; new mpath stonith:fence_mpath 'pcmk_host_map=node-a:1;node-b:2'"),
        Kind(
            "one hypervisor",
            "no_devices; new vmware stonith:fence_vmware_rest ip=vc 'pcmk_host_map=NODE-A:vm1;node-b:vm2' 'pcmk_delay_base=node-b:9s'"
        ),
        Kind(
            "a shared device that is banned from one node", "no_devices; new sbd stonith:fence_sbd; ban sbd node-a",
            fails: ["fail fence-device node-b"], says: "no node other than node-b"),
        Kind(
            "cluster-glue's IPMI plugin",
            """
            no_devices; new i-a stonith:external/ipmi hostname=node-a ipaddr=192.0.2.1 pcmk_delay_base=9
            new i-b stonith:external/ipmi hostname=node-b ipaddr=192.0.2.2; ban i-a node-a; ban i-b node-b
            """, warns: "fence-test i-a"),
        Kind(
            "BMCs without host lists, kept apart by bans",
            """
            no_devices; new i-a stonith:fence_ipmilan ip=192.0.2.1 pcmk_delay_base=9; new i-b stonith:fence_ipmilan ip=192.0.2.2
            ban i-a node-a; ban i-b node-b
            """),
        Kind(
            "BMCs without host lists, each used for both nodes",
            "no_devices; new i-a stonith:fence_ipmilan ip=192.0.2.1; new i-b stonith:fence_ipmilan ip=192.0.2.2",
            fails: both,
            says: "could switch off the other"),
        Kind(
            "a device that is tested only on its target",
            """
            no_levels; drop "//*[@id='fence-node-a-place']"; crm_resource -r fence-node-a -d pcmk_list_action
            add constraints "<rsc_location id='p' rsc='fence-node-a' node='node-a' score='5000'/>"
            """, fails: ["fail fencing node-a"], says: "not verified"),
        Kind(
            "storage fencing without a monitor",
            #"no_devices; new scsi stonith:fence_scsi 'pcmk_host_list=node-a node-b'; drop "//op[@id='scsi-m']""#,
            fails: ["fail fencing node-a", "fail fencing node-b"], says: "no recurring monitor"),
        Kind("kdump alone", "no_devices; new kdump stonith:fence_kdump", fails: both, says: "crash kernel"),
        Kind(
            "a person as the device", "no_devices; new call stonith:meatware 'hostlist=node-a node-b'", fails: both,
            says: "person"),
        Kind(
            "a heuristic in the level",
            """
            new up stonith:fence_heuristics_ping
            cibadmin -M -X "<fencing-level id='l1a' devices='up,fence-node-a'/>"; drop "//*[@id='l2a']"
            """),
        Kind(
            "a timeout that the delays use up",
            "pacemaker_delays; no_levels; param fence-node-b pcmk_delay_base 25s; crm_attribute -n priority-fencing-delay -v 50s",
            fails: ["fail fence-timeout fence-node-b"], says: "stonith-timeout"),
        Kind(
            "Redfish after long delays",
            "pacemaker_delays; no_levels; param fence-node-b transport redfish; param fence-node-b pcmk_delay_base 18s; crm_attribute -n priority-fencing-delay -v 36s",
            fails: ["fail fence-timeout fence-node-b"]),
        Kind(
            "a slow measurement", "for n in a b; do meta fence-node-$n forewarn-power-off-ms 22000; done",
            fails: ["fail fencing-delays "], says: "stonith-timeout"),
        Kind("Pacemaker's delays", "pacemaker_delays", warns: "switch-restart "),
        Kind("two choosers", "param fence-node-b head_start auto", fails: ["fail fencing-delays "]),
        Kind(
            "a priority delay beside the agents' waits", "crm_attribute -n priority-fencing-delay -v 14s",
            fails: ["fail fencing-delays "]),
        Kind(
            "a timeout in minutes",
            "pacemaker_delays; no_levels; param fence-node-a pcmk_off_timeout 2min; param fence-node-a delay 3",
            fails: ["fail fence-timeout fence-node-a"]),
        Kind(
            "a reboot timeout",
            "pacemaker_delays; crm_attribute -n stonith-action -D; param fence-node-a power_wait 70; param fence-node-a pcmk_reboot_timeout 240",
            warns: "cluster-option stonith-action", says: "pcmk_off_timeout"),
        Kind(
            "a level that times out before one that works", "param fence-node-a power_wait 70",
            warns: "fence-timeout fence-node-a"),
        Kind(
            "a list action that hides the targets",
            "no_levels; param fence-node-b plug node-b; crm_resource -r fence-node-b -d pcmk_host_list",
            fails: ["fail fence-device node-b"], says: "pcmk_host_list --parameter-value node-b"),
        Kind(
            "the same on a device that lists its nodes",
            "no_devices; new xvm stonith:fence_xvm pcmk_list_action=monitor pcmk_delay_base=node-b:9s",
            fails: both, says: "--delete-parameter pcmk_list_action"),
        Kind(
            "one outlet for both nodes",
            "no_devices; new strip stonith:fence_apc ip=p 'pcmk_host_map=node-a:1,2;node-b:2'", fails: both,
            says: "could switch off the other"),
        Kind(
            "a copied device for one virtual machine",
            "no_devices; for n in a b; do new vm-$n stonith:fence_virsh ip=host plug=vm-a pcmk_host_list=node-$n; done",
            fails: both),
        Kind(
            "the same outlet of two strips",
            "no_devices; for n in a b; do new p-$n stonith:fence_apc ip=$n plug=1 pcmk_host_list=node-$n pcmk_list_action=monitor; done; param p-b pcmk_delay_base 9"
        ),
        Kind(
            "two supplies without a level",
            "no_devices; for n in 1 2; do new p$n stonith:fence_apc ip=$n 'pcmk_host_map=node-a:1;node-b:2' pcmk_delay_base=node-b:9s; done",
            warns: "fence-device node-a"),
        Kind(
            "an action that powers nothing off", "no_levels; param fence-node-a pcmk_off_action diag",
            fails: ["fail fence-device node-a"]),
        Kind(
            "host names that the cluster does not use",
            "no_levels; param fence-node-a pcmk_host_list node-a.example.org",
            fails: ["fail fence-device node-a"], says: "node-a.example.org"),
        Kind(
            "storage fencing with a device on each target",
            """
            no_devices; for n in a b; do new key-$n stonith:fence_mpath pcmk_host_list=node-$n key=$n
              add constraints "<rsc_location id='p$n' rsc='key-$n' node='node-$n' score='5000'/>"; done
            """, warns: "unfencing key-a"),
        Kind(
            "two mounts, each after its own DRBD",
            """
            drbd; add resources "<clone id='more'>$(rsc drbd1 linbit:drbd drbd_resource=r1)</clone>"; meta more promotable true
            for n in a b; do crm_attribute -N node-$n -n master-drbd1 -v 10000; done
            add resources "<group id='g'>$(rsc fs0 heartbeat:Filesystem device=/dev/drbd0)$(rsc fs1 heartbeat:Filesystem device=/dev/drbd1)</group>"
            follow g Promoted; after fs0 promote
            add constraints "<rsc_colocation id='c' rsc='g' with-rsc='more' with-rsc-role='Promoted' score='INFINITY'/>"
            add constraints "<rsc_order id='o' first='more' first-action='promote' then='fs1' then-action='start'/>"
            """),
        Kind(
            "a SAN mount beside a DRBD mount",
            """
            drbd; new fs heartbeat:Filesystem device=/dev/drbd0; follow fs Promoted; after fs promote
            new san heartbeat:Filesystem device=/dev/sdb; add constraints "<rsc_colocation id='c' rsc='san' with-rsc='fs' score='INFINITY'/>"
            """),
        Kind(
            "a volume group with the promoted DRBD, but not after it",
            "drbd; new vg heartbeat:LVM-activate vgname=v; follow vg Promoted",
            fails: ["fail ordering vg"]),
        Kind(
            "a mount beside any instance",
            "drbd; new fs heartbeat:Filesystem device=/dev/drbd0; follow fs Started; after fs promote",
            fails: ["fail ordering fs"], says: "no colocation"),
        Kind("a quorum node beside DRBD", "third; drbd; meta data clone-max 2"),
        Kind(
            "a mount after the promotion",
            "drbd; new fs heartbeat:Filesystem device=/dev/drbd0; follow fs Promoted; after fs promote"),
        Kind(
            "a mount after the start",
            "drbd; new fs heartbeat:Filesystem device=/dev/drbd0; follow fs Promoted; after fs start",
            fails: ["fail ordering fs"]),
        Kind(
            "a volume group on DRBD without any constraint",
            "drbd; new lun heartbeat:iSCSILogicalUnit path=/dev/drbd/by-res/r0/0",
            fails: ["fail ordering lun"], says: "rsc_colocation"),
        Kind(
            "an order in sets",
            """
            drbd; new fs heartbeat:Filesystem device=/dev/drbd0; follow fs Promoted
            add constraints "<rsc_order id='o'><resource_set id='o1' action='promote'><resource_ref id='data'/></resource_set>
              <resource_set id='o2' action='start'><resource_ref id='svc'/><resource_ref id='fs'/></resource_set></rsc_order>"
            """),
        Kind(
            "a mount before its volume group",
            "new vg heartbeat:LVM-activate vgname=my-vg; new fs heartbeat:Filesystem device=/dev/mapper/my--vg-lv",
            fails: ["fail ordering fs"]),
        Kind(
            "a group that requires nothing",
            #"add resources "<group id='g'>$(rsc vm heartbeat:Xen)</group>"; meta g requires nothing"#,
            fails: ["fail requires vm"]),
        Kind("an address that requires quorum", "meta svc requires quorum", warns: "requires svc"),
        Kind(
            "an address beside the replica", "drbd; new ro heartbeat:IPaddr2 ip=192.0.2.9; follow ro Unpromoted"
        ),
        Kind(
            "a service beside the replica", "drbd; new ro pacemaker:Dummy; follow ro Unpromoted",
            fails: ["fail evacuation node-b"], says: "ro would leave node-a"),
        Kind(
            "a service that follows a disabled one",
            """
            new old pacemaker:Dummy; new rest pacemaker:Dummy; meta old target-role Stopped
            add constraints "<rsc_order id='o' first='old' then='rest'/>"
            """),
        Kind(
            "a service that follows a pinned one",
            """
            new rest pacemaker:Dummy; ban svc node-b
            add constraints "<rsc_colocation id='c' rsc='rest' with-rsc='svc' score='INFINITY'/>"
            """, fails: ["fail crash node-a", "fail evacuation node-a"]),
        Kind(
            "too many failures on the standby",
            "meta svc migration-threshold 3; attr 2 fail-count-svc#monitor_10000 3 f",
            fails: ["fail crash node-a", "fail evacuation node-a"], says: "fail count 3"),
        Kind(
            "a few failures on the standby", "meta svc migration-threshold 3; attr 2 fail-count-svc#monitor_10000 2 f"),
        Kind(
            "an agent that the standby lacks", "new db pacemaker:Dummy; settle -i db_monitor_0@node-b=5",
            fails: ["fail crash node-a", "fail evacuation node-a"], says: "not installed on node-b"),
        Kind(
            "a standby without its link",
            """
            add resources "<clone id='links'>$(rsc link heartbeat:ethmonitor interface=eth0)</clone>"
            attr 1 ethmonitor-eth0 1 e; attr 2 ethmonitor-eth0 0 e
            add constraints "<rsc_location id='linked' rsc='svc'><rule id='r' score='-INFINITY'>
              <expression id='x' attribute='ethmonitor-eth0' operation='ne' value='1'/></rule></rsc_location>"
            """, fails: ["fail crash node-a", "fail evacuation node-a"], says: "lost connectivity"),
        Kind(
            "a clone that has failed everywhere",
            #"add resources "<clone id='c'>$(rsc proxy pacemaker:Dummy)</clone>"; for n in 1 2; do attr $n fail-count-proxy#start_0 INFINITY f; done"#,
            fails: ["fail resource proxy"], says: "has failed on node-b"),
        Kind(
            "a database without a primary", "drbd; for n in a b; do crm_attribute -N node-$n -n master-drbd -D; done",
            fails: ["fail resource data"]),
        Kind("a remote node with outlets", "new edge pacemaker:remote; param pdu pcmk_host_list 'node-a node-b edge'"),
    ]

    private func cluster(_ script: String) async throws -> SavedPair {
        let pair = try SavedPair(document: await SavedPair.correct.value)
        try await pair.shell(Self.prelude + script + "\nsettle; settle")
        return pair
    }

    @Test(arguments: kinds) func doctorJudgesItAndItsAdviceIsSound(kind: Kind) async throws {
        let pair = try await cluster(kind.script)
        let results = try await pair.doctor().results
        let texts = results.filter { [.fail, .warn].contains($0.status) }.flatMap { [$0.text] + $0.commands }
        #expect(results.filter { $0.status == .fail }.problems.sorted() == kind.failures, "\(texts)")
        #expect(kind.warning.map { results.problems.contains("warn \($0)") } ?? true, "\(texts)")
        #expect(kind.words.isEmpty || texts.contains { $0.contains(kind.words) }, "\(texts)")
        try await pair.expectSoundAdvice()
        // The daemon, which runs no simulation, comes to the same conclusion about crash recovery.
        let view = try await SchedulerRun(.nothing, on: pair.read(), runner: pair).view(from: "node-a")
        var document = ClusterDocument(view, unchangedAt: nil, at: view.observedAt)
        document.transition = .idle
        let readiness = ClusterReadiness(document)
        let checks =
            readiness.configuration + readiness.outages + readiness.takeover
            + readiness.fencing(paths: view.fencePaths) { FencingVerdict(of: $0, paths: view.fencePaths) }
        #expect(FailoverOutlook(checks, acts: true).crashRecovery == DoctorReport(results).crashRecovery, "\(checks)")
    }

    @Test func aPairThatReliesOnTheWatchdogCannotBeJudgedFromItsCIB() async throws {
        let pair = try await cluster(
            "no_devices; crm_attribute -n have-watchdog -v yes; crm_attribute -n stonith-watchdog-timeout -v 10")
        let report = try await pair.doctor()
        #expect(report.exitCode(isStrict: false) == 3 && report.crashRecovery == .unknown, "\(report.results.problems)")
        let view = try await SchedulerRun(.nothing, on: pair.read(), runner: pair).view(
            from: "node-a", hasQuorumDevice: true)
        #expect(FencingVerdict(of: "node-a", paths: view.fencePaths).state == .verified)
    }

    @Test func aCIBThatTheLocalSchedulerRefusesIsNeitherReadyNorFaulty() async throws {
        let pair = try await cluster("true")
        try await pair.shell("sed -i 's/pacemaker-3.9/pacemaker-9.0/; s/3.16.[0-9]/9.0.0/' cib.xml")
        let report = try await pair.doctor()
        #expect(report.exitCode(isStrict: false) == 3 && report.results.contains { $0.text.contains("pacemaker-9.0") })
    }

    @Test func neitherAnOptInClusterNorOneWithoutDevicesIsToldToChangeItsOptions() async throws {
        let pair = try await SavedPair(SavedPair.service)
        try await pair.shell("crm_attribute -n symmetric-cluster -v false")
        let commands = try await pair.doctor().results.flatMap(\.commands).joined()
        #expect(commands.contains("forewarn setup"))
        #expect(!["symmetric-cluster", "node-health", "stonith-enabled"].contains(where: commands.contains))
    }

    @Test func theOutageIsTheSumOfItsPhases() async throws {
        func outage(_ script: String) async throws -> [String] {
            try await cluster(script).doctor().results.filter { $0.code == "outage" }.map(\.text)
        }
        let plain = try await outage("true")
        #expect(plain[0].contains("after 8 to 16 s") && plain[0].contains("29 s longer"))
        #expect(plain[1].contains("after 22 to 30 s") && plain[1].contains("run the services on node-a"))
        let usual = try await outage("pacemaker_delays")
        #expect(
            usual[0].contains("after 25 to 33 s") && usual[1].contains("after 34 to 42 s")
                && usual[0].contains("measure the power-off"))
        let dump = try await outage(
            """
            new kdump stonith:fence_kdump timeout=30; cibadmin -M -X "<fencing-level id='l1a' devices='kdump'/>"
            """)
        #expect(dump[0].contains("waiting for a crash dump 30 s"))
    }

    @Test func theReaderKnowsTheAgentsOlderOptionNames() {
        #expect(ConfiguredDevice.renamedOptions.allSatisfy { FenceDevice.present($0.key) == $0.value })
    }
}
