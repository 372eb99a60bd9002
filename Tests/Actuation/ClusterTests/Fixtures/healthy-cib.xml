<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="14" num_updates="12" admin_epoch="0" cib-last-written="Sun Nov 22 22:17:57 2026" update-origin="node-a" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o1" name="stonith-enabled" value="true"/>
        <nvpair id="o3" name="dc-deadtime" value="2s"/>
        <nvpair id="o5" name="stonith-timeout" value="30s"/>
        <nvpair id="o9" name="stonith-action" value="off"/>
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="lab"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a">
        <instance_attributes id="nodes-1">
        </instance_attributes>
      </node>
      <node id="2" uname="node-b">
        <instance_attributes id="nodes-2"/>
      </node>
    </nodes>
    <resources>
      <primitive id="fence-a" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fa">
          <nvpair id="fa1" name="ip" value="10.73.0.11"/>
          <nvpair id="fa2" name="username" value="fence"/>
          <nvpair id="fa3" name="password" value="fencepass"/>
          <nvpair id="fa4" name="lanplus" value="1"/>
          <nvpair id="fa5" name="cipher" value="3"/>
          <nvpair id="fa6" name="privlvl" value="operator"/>
          <nvpair id="fa7" name="pcmk_host_list" value="node-a"/>
        </instance_attributes>
        <meta_attributes id="fame">
          <nvpair id="fame1" name="allow-unhealthy-nodes" value="true"/>
        </meta_attributes>
        <operations>
          <op id="fam" name="monitor" interval="60s" timeout="20s"/>
        </operations>
      </primitive>
      <primitive id="fence-b" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fb">
          <nvpair id="fb1" name="ip" value="10.73.0.12"/>
          <nvpair id="fb2" name="username" value="fence"/>
          <nvpair id="fb3" name="password" value="fencepass"/>
          <nvpair id="fb4" name="lanplus" value="1"/>
          <nvpair id="fb5" name="cipher" value="3"/>
          <nvpair id="fb6" name="privlvl" value="operator"/>
          <nvpair id="fb7" name="pcmk_host_list" value="node-b"/>
        </instance_attributes>
        <meta_attributes id="fbme">
          <nvpair id="fbme1" name="allow-unhealthy-nodes" value="true"/>
        </meta_attributes>
        <operations>
          <op id="fbm" name="monitor" interval="60s" timeout="20s"/>
        </operations>
      </primitive>
      <group id="svc">
        <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="va">
            <nvpair id="va1" name="ip" value="10.71.0.100"/>
            <nvpair id="va2" name="cidr_netmask" value="24"/>
            <nvpair id="va3" name="nic" value="eth0"/>
          </instance_attributes>
          <operations>
            <op id="vm" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="app" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="am" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
      </group>
      <clone id="db-clone">
        <meta_attributes id="dbm">
          <nvpair id="dbm1" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="dbo1" name="monitor" interval="10s" role="Promoted"/>
            <op id="dbo2" name="monitor" interval="11s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
      <group id="dbsvc">
        <primitive id="d1" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="d2" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
    </resources>
    <constraints>
      <rsc_location id="la" rsc="fence-a" node="node-a" score="-INFINITY"/>
      <rsc_location id="lb" rsc="fence-b" node="node-b" score="-INFINITY"/>
      <rsc_colocation id="c1" rsc="dbsvc" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="r1" first="db-clone" first-action="promote" then="dbsvc" then-action="start"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rd">
        <nvpair id="rd1" name="resource-stickiness" value="1000"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="2" uname="node-b" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence-a" type="fence_ipmilan" class="stonith">
            <lrm_rsc_op id="fence-a_last_0" operation_key="fence-a_start_0" operation="start" crm_feature_set="3.16.1" transition-key="5:26:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;5:26:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="64" rc-code="0" op-status="0" interval="0" last-rc-change="1795385877" op-digest="d686112bfeef5c468b3c6db806417ef6" op-secure-params="  password passwd  " op-secure-digest="f69089b7322eb1eb1f9883dd38e487d2"/>
            <lrm_rsc_op id="fence-a_monitor_60000" operation_key="fence-a_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="7:27:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;7:27:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="65" rc-code="0" op-status="0" interval="60000" last-rc-change="1795385877" op-digest="1f2388aedc2e4387df68ed87aa009589" op-secure-params="  password passwd  " op-secure-digest="9424379be2106d5af7875573cfb6efc8"/>
          </lrm_resource>
          <lrm_resource id="fence-b" type="fence_ipmilan" class="stonith">
            <lrm_rsc_op id="fence-b_last_0" operation_key="fence-b_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="9:0:7:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:7;9:0:7:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1795385443" op-digest="f9b63a99243379e42c82763177e44fad" op-secure-params="  password passwd  " op-secure-digest="99fec8a5bf7901be46021eae535c3a32"/>
          </lrm_resource>
          <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="10:0:7:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:7;10:0:7:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1795385443" op-digest="51004a26f62e6e319e9559356061a084"/>
          </lrm_resource>
          <lrm_resource id="app" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="app_last_0" operation_key="app_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="11:0:7:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:7;11:0:7:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="17" rc-code="7" op-status="0" interval="0" last-rc-change="1795385443" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="db" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm_feature_set="3.16.1" transition-key="21:26:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;21:26:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="63" rc-code="0" op-status="0" interval="0" last-rc-change="1795385877" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_10000" operation_key="db_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="22:3:8:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:8;22:3:8:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="35" rc-code="8" op-status="0" interval="10000" last-rc-change="1795385443" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="db_monitor_11000" operation_key="db_monitor_11000" operation="monitor" crm_feature_set="3.16.1" transition-key="20:27:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;20:27:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="66" rc-code="0" op-status="0" interval="11000" last-rc-change="1795385877" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="32:4:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;32:4:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="34:4:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;34:4:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-b" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-master-db" name="master-db" value="5"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="1" uname="node-a" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence-a" type="fence_ipmilan" class="stonith">
            <lrm_rsc_op id="fence-a_last_0" operation_key="fence-a_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="1:0:7:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:7;1:0:7:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795385443" op-digest="d686112bfeef5c468b3c6db806417ef6" op-secure-params="  password passwd  " op-secure-digest="f69089b7322eb1eb1f9883dd38e487d2"/>
          </lrm_resource>
          <lrm_resource id="fence-b" type="fence_ipmilan" class="stonith">
            <lrm_rsc_op id="fence-b_last_0" operation_key="fence-b_start_0" operation="start" crm_feature_set="3.16.1" transition-key="17:0:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;17:0:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="33" rc-code="0" op-status="0" interval="0" last-rc-change="1795385443" op-digest="f9b63a99243379e42c82763177e44fad" op-secure-params="  password passwd  " op-secure-digest="99fec8a5bf7901be46021eae535c3a32"/>
            <lrm_rsc_op id="fence-b_monitor_60000" operation_key="fence-b_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="8:1:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;8:1:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="35" rc-code="0" op-status="0" interval="60000" last-rc-change="1795385443" op-digest="0fdb90d573719089efe79eab24e61e32" op-secure-params="  password passwd  " op-secure-digest="5ebac5842d6abccb3d4430ea11c2dc1c"/>
          </lrm_resource>
          <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_start_0" operation="start" crm_feature_set="3.16.1" transition-key="19:0:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;19:0:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="31" rc-code="0" op-status="0" interval="0" last-rc-change="1795385443" op-digest="51004a26f62e6e319e9559356061a084"/>
            <lrm_rsc_op id="vip_monitor_10000" operation_key="vip_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="20:0:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;20:0:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="32" rc-code="0" op-status="0" interval="10000" last-rc-change="1795385443" op-digest="e5117321eddd8c731a354d325fb863a6"/>
          </lrm_resource>
          <lrm_resource id="app" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" crm_feature_set="3.16.1" transition-key="21:0:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;21:0:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="34" rc-code="0" op-status="0" interval="0" last-rc-change="1795385443" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="app_monitor_10000" operation_key="app_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="13:1:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;13:1:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="36" rc-code="0" op-status="0" interval="10000" last-rc-change="1795385443" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.16.1" transition-key="26:7:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;26:7:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="db" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="16:7:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;16:7:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_10000" operation_key="db_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="17:7:8:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:8;17:7:8:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="41" rc-code="8" op-status="0" interval="10000" last-rc-change="1795385676" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_start_0" operation="start" crm_feature_set="3.16.1" transition-key="29:8:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" transition-magic="0:0;29:8:0:580318d7-3bbb-47c5-8388-9f4479d2bb40" exit-reason="" on_node="node-a" call-id="43" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-db" name="master-db" value="10"/>
          <nvpair id="status-1-forewarn-level" name="forewarn-level" value="0"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
