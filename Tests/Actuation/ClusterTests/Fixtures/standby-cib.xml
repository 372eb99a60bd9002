<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="13" num_updates="5" admin_epoch="0" cib-last-written="Sun Nov 22 22:17:54 2026" update-origin="node-a" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="2">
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
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-other" name="other" value="5"/>
          <nvpair id="nodes-2-standby" name="standby" value="yes"/>
          <nvpair id="nodes-2-forewarn-standby" name="forewarn-standby" value="owner=agent;reason=memory;since=1700000000;until=0;id=abc"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="fence-a" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fa">
          <nvpair id="fa1" name="ip" value="192.0.2.11"/>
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
          <nvpair id="fb1" name="ip" value="192.0.2.12"/>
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
            <nvpair id="va1" name="ip" value="198.51.100.100"/>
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
            <lrm_rsc_op id="fence-a_last_0" operation_key="fence-a_stop_0" operation="stop" crm_feature_set="3.16.1" on_node="node-b" call-id="60" rc-code="0" op-status="0" interval="0" last-rc-change="1795385874"/>
            <lrm_rsc_op id="fence-a_monitor_60000" operation_key="fence-a_monitor_60000" operation="monitor" crm_feature_set="3.16.1" on_node="node-b" call-id="58" rc-code="0" op-status="0" interval="60000" last-rc-change="1795385871"/>
          </lrm_resource>
          <lrm_resource id="fence-b" type="fence_ipmilan" class="stonith">
            <lrm_rsc_op id="fence-b_last_0" operation_key="fence-b_monitor_0" operation="monitor" crm_feature_set="3.16.1" on_node="node-b" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1795385443"/>
          </lrm_resource>
          <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_monitor_0" operation="monitor" crm_feature_set="3.16.1" on_node="node-b" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1795385443"/>
          </lrm_resource>
          <lrm_resource id="app" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="app_last_0" operation_key="app_monitor_0" operation="monitor" crm_feature_set="3.16.1" on_node="node-b" call-id="17" rc-code="7" op-status="0" interval="0" last-rc-change="1795385443"/>
          </lrm_resource>
          <lrm_resource id="db" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_stop_0" operation="stop" crm_feature_set="3.16.1" on_node="node-b" call-id="62" rc-code="0" op-status="0" interval="0" last-rc-change="1795385874"/>
            <lrm_rsc_op id="db_monitor_10000" operation_key="db_monitor_10000" operation="monitor" crm_feature_set="3.16.1" on_node="node-b" call-id="35" rc-code="8" op-status="0" interval="10000" last-rc-change="1795385443"/>
            <lrm_rsc_op id="db_monitor_11000" operation_key="db_monitor_11000" operation="monitor" crm_feature_set="3.16.1" on_node="node-b" call-id="52" rc-code="0" op-status="0" interval="11000" last-rc-change="1795385698"/>
          </lrm_resource>
          <lrm_resource id="d1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_stop_0" operation="stop" crm_feature_set="3.16.1" on_node="node-b" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676"/>
          </lrm_resource>
          <lrm_resource id="d2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_stop_0" operation="stop" crm_feature_set="3.16.1" on_node="node-b" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.health-disk" name="#health-disk" value="-300"/>
          <nvpair id="status-2-forewarn-level" name="forewarn-level" value="banana"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="1" uname="node-a" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence-a" type="fence_ipmilan" class="stonith">
            <lrm_rsc_op id="fence-a_last_0" operation_key="fence-a_monitor_0" operation="monitor" crm_feature_set="3.16.1" on_node="node-a" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1795385443"/>
          </lrm_resource>
          <lrm_resource id="fence-b" type="fence_ipmilan" class="stonith">
            <lrm_rsc_op id="fence-b_last_0" operation_key="fence-b_start_0" operation="start" crm_feature_set="3.16.1" on_node="node-a" call-id="33" rc-code="0" op-status="0" interval="0" last-rc-change="1795385443"/>
            <lrm_rsc_op id="fence-b_monitor_60000" operation_key="fence-b_monitor_60000" operation="monitor" crm_feature_set="3.16.1" on_node="node-a" call-id="35" rc-code="0" op-status="0" interval="60000" last-rc-change="1795385443"/>
          </lrm_resource>
          <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_start_0" operation="start" crm_feature_set="3.16.1" on_node="node-a" call-id="31" rc-code="0" op-status="0" interval="0" last-rc-change="1795385443"/>
            <lrm_rsc_op id="vip_monitor_10000" operation_key="vip_monitor_10000" operation="monitor" crm_feature_set="3.16.1" on_node="node-a" call-id="32" rc-code="0" op-status="0" interval="10000" last-rc-change="1795385443"/>
          </lrm_resource>
          <lrm_resource id="app" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" crm_feature_set="3.16.1" on_node="node-a" call-id="34" rc-code="0" op-status="0" interval="0" last-rc-change="1795385443"/>
            <lrm_rsc_op id="app_monitor_10000" operation_key="app_monitor_10000" operation="monitor" crm_feature_set="3.16.1" on_node="node-a" call-id="36" rc-code="0" op-status="0" interval="10000" last-rc-change="1795385443"/>
          </lrm_resource>
          <lrm_resource id="d1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.16.1" on_node="node-a" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676"/>
          </lrm_resource>
          <lrm_resource id="db" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" crm_feature_set="3.16.1" on_node="node-a" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676"/>
            <lrm_rsc_op id="db_monitor_10000" operation_key="db_monitor_10000" operation="monitor" crm_feature_set="3.16.1" on_node="node-a" call-id="41" rc-code="8" op-status="0" interval="10000" last-rc-change="1795385676"/>
          </lrm_resource>
          <lrm_resource id="d2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_start_0" operation="start" crm_feature_set="3.16.1" on_node="node-a" call-id="43" rc-code="0" op-status="0" interval="0" last-rc-change="1795385676"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-master-db" name="master-db" value="10"/>
          <nvpair id="status-1-.health-smart" name="#health-smart" value="yellow"/>
          <nvpair id="status-1-forewarn-level" name="forewarn-level" value="0"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
