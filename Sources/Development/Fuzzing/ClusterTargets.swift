internal import FoundationEssentials
internal import HealthModel

@testable import Cluster

/// What the actuator and doctor read from Pacemaker and libvirt.
enum ClusterTargets {
    static let all: [FuzzTarget] = [
        FuzzTarget("cluster-view", texts: [cluster]) { text in
            guard let tree: XMLTree = try? XMLTree(parsing: Array(text.utf8)), tree.children.count == 2,
                let cib: CIBReading = try? CIBReading(tree.children[0]),
                let monitor: MonitorReading = try? MonitorReading(tree.children[1])
            else { return }
            let view: ClusterView = ClusterView(
                cib: cib, monitor: monitor, statements: [:], local: "a", observedAt: MonotonicInstant(nanoseconds: 1),
                wallTime: Date(timeIntervalSince1970: 0), hasQuorumDevice: false)
            _ = (GuestLayout(cib: cib, view: view), FenceHistory(tree.children[1]))
            _ = ActionReading.actions(in: cib, now: 5)
        },
        FuzzTarget("cluster-values", texts: ["P1DT2H3M4S", "90min", "2026-03-04 09:10:01.5 +01:00", "-INFINITY"]) {
            _ = (ClusterTime.duration($0), FenceHistory.seconds(of: $0), StandbyMark(attributeValue: $0))
            _ = (Score.points($0), ClusterTime.interval($0))
            _ = FencingHint(line: $0, at: MonotonicInstant(nanoseconds: 1))
        },
    ]

    private static let flags: String = """
        online="true" unclean="false" standby="false" standby_onfail="false" maintenance="false" pending="false" \
        shutdown="false" is_dc="false"
        """
    /// A CIB and the output of crm_mon.
    private static let cluster: String = """
        <both><cib admin_epoch="0" epoch="1" num_updates="1"><configuration><crm_config><cluster_property_set id="o">\
        <nvpair name="priority-fencing-delay" value="18s"/><nvpair name="stonith-timeout" value="90"/>\
        </cluster_property_set></crm_config><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>\
        <primitive id="f" class="stonith" type="fence_forewarn"><instance_attributes>\
        <nvpair name="pcmk_host_map" value="a:1;b:2"/><nvpair name="pcmk_delay_base" value="a:9s;b:0"/>\
        </instance_attributes></primitive><primitive id="v" class="ocf" provider="heartbeat" type="VirtualDomain">\
        <operations><op name="migrate_to" timeout="60s"/></operations></primitive></resources><constraints>\
        <rsc_location id="l" rsc="v"><rule score="-100"><expression attribute="x" operation="lt" value="1"/>\
        <date_expression operation="lt" end="2030-01-01 00:00:00Z"/></rule></rsc_location></constraints><fencing-topology>\
        <fencing-level index="1" target="a" devices="f"/></fencing-topology></configuration><status>\
        <node_state uname="a"><lrm><lrm_resources><lrm_resource id="v">\
        <lrm_rsc_op operation="stop" op-status="-1" last-rc-change="1" exec-time="0"/>\
        </lrm_resource></lrm_resources></lrm></node_state></status></cib>\
        <pacemaker-result><summary><current_dc present="true" name="a" with_quorum="true"/>\
        <cluster_options stonith-enabled="true" symmetric-cluster="true" maintenance-mode="false" \
        stop-all-resources="false"/></summary><nodes>\
        <node name="a" id="1" \(flags)/><node name="b" id="2" \(flags)/></nodes>\
        <resources><resource id="v" resource_agent="ocf:heartbeat:VirtualDomain" role="Started" \
        managed="true" failed="false" active="true" blocked="false" orphaned="false">\
        <node name="a"/></resource></resources></pacemaker-result></both>
        """
}
