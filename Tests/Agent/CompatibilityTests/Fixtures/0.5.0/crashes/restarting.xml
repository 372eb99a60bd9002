<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="6" num_updates="0" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:48:54 2027" update-origin="node-b" update-client="crm_attribute" update-user="root" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="option-stonith-action" name="stonith-action" value="off"/>
        <nvpair id="option-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="option-priority-fencing-delay" name="priority-fencing-delay" value="6s"/>
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="lab"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-forewarn-restarted-at" name="forewarn-restarted-at" value="1799488134"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node-b"/>
    </nodes>
    <resources>
      <primitive id="fence-a" class="stonith" type="fence_forewarn">
        <instance_attributes id="fence-a-attributes">
          <nvpair id="fence-a-ip" name="ip" value="10.63.0.101"/>
          <nvpair id="fence-a-username" name="username" value="fence"/>
          <nvpair id="fence-a-privlvl" name="privlvl" value="operator"/>
          <nvpair id="fence-a-cipher" name="cipher" value="3"/>
          <nvpair id="fence-a-pcmk_host_list" name="pcmk_host_list" value="node-a"/>
          <nvpair id="fence-a-pcmk_list_action" name="pcmk_list_action" value="monitor"/>
          <nvpair id="fence-a-password_file" name="password_file" value="/etc/forewarn/fence.password"/>
          <nvpair id="fence-a-workaround_flags" name="workaround_flags" value="opensesspriv"/>
          <nvpair id="fence-a-bmc_identity" name="bmc_identity" value="a123456789abcdefa1234567000002d4/4753/3842/0"/>
          <nvpair id="fence-a-pcmk_delay_base" name="pcmk_delay_base" value="3s"/>
        </instance_attributes>
        <meta_attributes id="fence-a-meta">
          <nvpair id="fence-a-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
          <nvpair id="fence-a-meta-failure-timeout" name="failure-timeout" value="300s"/>
        </meta_attributes>
        <operations>
          <op id="fence-a-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
      <primitive id="fence-b" class="stonith" type="fence_forewarn">
        <instance_attributes id="fence-b-attributes">
          <nvpair id="fence-b-ip" name="ip" value="10.63.0.102"/>
          <nvpair id="fence-b-username" name="username" value="fence"/>
          <nvpair id="fence-b-privlvl" name="privlvl" value="operator"/>
          <nvpair id="fence-b-cipher" name="cipher" value="3"/>
          <nvpair id="fence-b-pcmk_host_list" name="pcmk_host_list" value="node-b"/>
          <nvpair id="fence-b-pcmk_list_action" name="pcmk_list_action" value="monitor"/>
          <nvpair id="fence-b-password_file" name="password_file" value="/etc/forewarn/fence.password"/>
          <nvpair id="fence-b-workaround_flags" name="workaround_flags" value="opensesspriv"/>
          <nvpair id="fence-b-bmc_identity" name="bmc_identity" value="a123456789abcdefa1234567000002d5/4753/3842/0"/>
        </instance_attributes>
        <meta_attributes id="fence-b-meta">
          <nvpair id="fence-b-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
          <nvpair id="fence-b-meta-failure-timeout" name="failure-timeout" value="300s"/>
        </meta_attributes>
        <operations>
          <op id="fence-b-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
      <group id="svc">
        <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="vip-attributes">
            <nvpair id="vip-ip" name="ip" value="10.61.0.100"/>
            <nvpair id="vip-cidr_netmask" name="cidr_netmask" value="24"/>
            <nvpair id="vip-nic" name="nic" value="eth0"/>
          </instance_attributes>
          <operations>
            <op id="vip-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="app" class="ocf" provider="lab" type="app">
          <meta_attributes id="app-meta">
            <nvpair id="app-meta-priority" name="priority" value="10"/>
          </meta_attributes>
          <operations>
            <op id="app-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="ban-fence-a" rsc="fence-a" node="node-a" score="-INFINITY"/>
      <rsc_location id="ban-fence-b" rsc="fence-b" node="node-b" score="-INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="default-resource-stickiness" name="resource-stickiness" value="1000"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node-a" in_ccm="false" crmd="offline" crm-debug-origin="send_stonith_update" join="down" expected="down"/>
    <node_state id="2" uname="node-b" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.forewarn-outside-guests" name="#forewarn-outside-guests" value="none"/>
          <nvpair id="status-2-forewarn-level" name="forewarn-level" value="0"/>
          <nvpair id="status-2-forewarn-fenced-node-a" name="forewarn-fenced-node-a" value="1799488132 restarting Its BMC&apos;s event log shows no hardware fault."/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence-a" type="fence_forewarn" class="stonith">
            <lrm_rsc_op id="fence-a_last_0" operation_key="fence-a_start_0" operation="start" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="5:1:0:82e8b674-b2ef-4dd4-a2a2-529d1fc218c0" transition-magic="0:0;5:1:0:82e8b674-b2ef-4dd4-a2a2-529d1fc218c0" exit-reason="" on_node="node-b" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1799488112" exec-time="42" queue-time="0" op-digest="a89aa1435bba4bd882612f541b32c38f" op-secure-params="  passwd password  " op-secure-digest="a89aa1435bba4bd882612f541b32c38f"/>
            <lrm_rsc_op id="fence-a_monitor_10000" operation_key="fence-a_monitor_10000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="6:1:0:82e8b674-b2ef-4dd4-a2a2-529d1fc218c0" transition-magic="0:0;6:1:0:82e8b674-b2ef-4dd4-a2a2-529d1fc218c0" exit-reason="" on_node="node-b" call-id="15" rc-code="0" op-status="0" interval="10000" last-rc-change="1799488112" exec-time="60" queue-time="0" op-digest="ddc020c334f2469f531ff53510818b97" op-secure-params="  passwd password  " op-secure-digest="ddc020c334f2469f531ff53510818b97"/>
          </lrm_resource>
          <lrm_resource id="fence-b" type="fence_forewarn" class="stonith">
            <lrm_rsc_op id="fence-b_last_0" operation_key="fence-b_monitor_0" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="6:0:7:82e8b674-b2ef-4dd4-a2a2-529d1fc218c0" transition-magic="0:7;6:0:7:82e8b674-b2ef-4dd4-a2a2-529d1fc218c0" exit-reason="" on_node="node-b" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1799488112" exec-time="0" queue-time="0" op-digest="444aeed05fc7d0d8b41bc8a32340b10a" op-secure-params="  passwd password  " op-secure-digest="444aeed05fc7d0d8b41bc8a32340b10a"/>
          </lrm_resource>
          <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:0:0:f6e880c1-5654-45a4-9ea4-c23770cb9ff4" transition-magic="0:0;7:0:0:f6e880c1-5654-45a4-9ea4-c23770cb9ff4" exit-reason="" on_node="node-b" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1799488132" exec-time="58" queue-time="0" op-digest="71174f4c6eacbc77a80ed2f12ed1d923"/>
            <lrm_rsc_op id="vip_monitor_10000" operation_key="vip_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:0:0:f6e880c1-5654-45a4-9ea4-c23770cb9ff4" transition-magic="0:0;8:0:0:f6e880c1-5654-45a4-9ea4-c23770cb9ff4" exit-reason="" on_node="node-b" call-id="21" rc-code="0" op-status="0" interval="10000" last-rc-change="1799488132" exec-time="41" queue-time="0" op-digest="6b9a0b448092aa2dd1ebdcecaf4efb1a"/>
          </lrm_resource>
          <lrm_resource id="app" type="app" class="ocf" provider="lab">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:0:0:f6e880c1-5654-45a4-9ea4-c23770cb9ff4" transition-magic="0:0;10:0:0:f6e880c1-5654-45a4-9ea4-c23770cb9ff4" exit-reason="" on_node="node-b" call-id="22" rc-code="0" op-status="0" interval="0" last-rc-change="1799488132" exec-time="23" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="app_monitor_10000" operation_key="app_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:0:0:f6e880c1-5654-45a4-9ea4-c23770cb9ff4" transition-magic="0:0;11:0:0:f6e880c1-5654-45a4-9ea4-c23770cb9ff4" exit-reason="" on_node="node-b" call-id="23" rc-code="0" op-status="0" interval="10000" last-rc-change="1799488132" exec-time="3" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
