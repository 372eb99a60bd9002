<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="11" num_updates="24" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:45:19 2027" update-origin="node-b" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-stonith-action" name="stonith-action" value="off"/>
        <nvpair id="cib-bootstrap-options-priority-fencing-delay" name="priority-fencing-delay" value="0s"/>
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="300s"/>
        <nvpair id="cib-bootstrap-options-stonith-max-attempts" name="stonith-max-attempts" value="100"/>
      </cluster_property_set>
      <cluster_property_set id="forewarn-setup">
        <nvpair id="forewarn-undo" name="forewarn-undo" value="ipmi-a-meta/ ipmi-a-meta-allow-unhealthy-nodes/true ipmi-a-meta-failure-timeout/300s ipmi-a-place/ ipmi-b-meta/ ipmi-b-meta-allow-unhealthy-nodes/true ipmi-b-meta-failure-timeout/300s ipmi-b-place/ cib-bootstrap-options-stonith-action/off ipmi-a-options-pcmk_list_action/monitor ipmi-a-pcmk_delay_max/0s/5 ipmi-b-pcmk_delay_max/0s/5 ipmi-b-options-pcmk_list_action/monitor ipmi-a/fence_forewarn/fence_ipmilan ipmi-a-options-bmc_identity/a123456789abcdefa1234567000002d4%2f4753%2f3842%2f0 ipmi-a-options-workaround_flags/opensesspriv ipmi-b/fence_forewarn/fence_ipmilan ipmi-b-options-bmc_identity/a123456789abcdefa1234567000002d5%2f4753%2f3842%2f0 ipmi-b-options-workaround_flags/opensesspriv cib-bootstrap-options-stonith-timeout/300s cib-bootstrap-options-stonith-max-attempts/100 ipmi-a-options-delay/28 ipmi-a-options-head_start/auto ipmi-b-options-delay/14 ipmi-b-options-head_start/never ipmi-b-options-pcmk_delay_base/0s cib-bootstrap-options-priority-fencing-delay/0s"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a"/>
      <node id="2" uname="node-b"/>
    </nodes>
    <resources>
      <primitive id="ipmi-a" class="stonith" type="fence_forewarn">
        <meta_attributes id="ipmi-a-meta">
          <nvpair id="ipmi-a-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
          <nvpair id="ipmi-a-meta-failure-timeout" name="failure-timeout" value="300s"/>
        </meta_attributes>
        <instance_attributes id="ipmi-a-attributes">
          <nvpair id="ipmi-a-ipaddr" name="ipaddr" value="10.63.0.101"/>
          <nvpair id="ipmi-a-login" name="login" value="fence"/>
          <nvpair id="ipmi-a-passwd" name="passwd" value="fencepass"/>
          <nvpair id="ipmi-a-lanplus" name="lanplus" value="1"/>
          <nvpair id="ipmi-a-cipher" name="cipher" value="3"/>
          <nvpair id="ipmi-a-privlvl" name="privlvl" value="operator"/>
          <nvpair id="ipmi-a-pcmk_host_list" name="pcmk_host_list" value="node-a"/>
          <nvpair id="ipmi-a-pcmk_delay_max" name="pcmk_delay_max" value="0s"/>
          <nvpair id="ipmi-a-options-pcmk_list_action" name="pcmk_list_action" value="monitor"/>
          <nvpair id="ipmi-a-options-bmc_identity" name="bmc_identity" value="a123456789abcdefa1234567000002d4/4753/3842/0"/>
          <nvpair id="ipmi-a-options-workaround_flags" name="workaround_flags" value="opensesspriv"/>
          <nvpair id="ipmi-a-options-delay" name="delay" value="28"/>
          <nvpair id="ipmi-a-options-head_start" name="head_start" value="auto"/>
        </instance_attributes>
        <operations>
          <op id="ipmi-a-monitor" name="monitor" interval="60s"/>
        </operations>
      </primitive>
      <primitive id="ipmi-b" class="stonith" type="fence_forewarn">
        <meta_attributes id="ipmi-b-meta">
          <nvpair id="ipmi-b-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
          <nvpair id="ipmi-b-meta-failure-timeout" name="failure-timeout" value="300s"/>
        </meta_attributes>
        <instance_attributes id="ipmi-b-attributes">
          <nvpair id="ipmi-b-ipaddr" name="ipaddr" value="10.63.0.102"/>
          <nvpair id="ipmi-b-login" name="login" value="fence"/>
          <nvpair id="ipmi-b-passwd" name="passwd" value="fencepass"/>
          <nvpair id="ipmi-b-lanplus" name="lanplus" value="1"/>
          <nvpair id="ipmi-b-cipher" name="cipher" value="3"/>
          <nvpair id="ipmi-b-privlvl" name="privlvl" value="operator"/>
          <nvpair id="ipmi-b-pcmk_host_list" name="pcmk_host_list" value="node-b"/>
          <nvpair id="ipmi-b-pcmk_delay_max" name="pcmk_delay_max" value="0s"/>
          <nvpair id="ipmi-b-options-pcmk_delay_base" name="pcmk_delay_base" value="0s"/>
          <nvpair id="ipmi-b-options-pcmk_list_action" name="pcmk_list_action" value="monitor"/>
          <nvpair id="ipmi-b-options-bmc_identity" name="bmc_identity" value="a123456789abcdefa1234567000002d5/4753/3842/0"/>
          <nvpair id="ipmi-b-options-workaround_flags" name="workaround_flags" value="opensesspriv"/>
          <nvpair id="ipmi-b-options-delay" name="delay" value="14"/>
          <nvpair id="ipmi-b-options-head_start" name="head_start" value="never"/>
        </instance_attributes>
        <operations>
          <op id="ipmi-b-monitor" name="monitor" interval="60s"/>
        </operations>
      </primitive>
      <group id="svc">
        <primitive class="ocf" id="vip" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="vip-attributes">
            <nvpair id="vip-ip" name="ip" value="10.61.0.100"/>
            <nvpair id="vip-cidr_netmask" name="cidr_netmask" value="24"/>
            <nvpair id="vip-nic" name="nic" value="eth0"/>
          </instance_attributes>
          <operations>
            <op id="vip-monitor" interval="10s" name="monitor" timeout="20s"/>
          </operations>
        </primitive>
        <primitive class="ocf" id="app" provider="lab" type="app">
          <meta_attributes id="app-meta">
            <nvpair id="app-meta-priority" name="priority" value="10"/>
          </meta_attributes>
          <operations>
            <op id="app-monitor" interval="10s" name="monitor" timeout="20s"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="ipmi-a-place" rsc="ipmi-a" node="node-a" score="-INFINITY"/>
      <rsc_location id="ipmi-b-place" rsc="ipmi-b" node="node-b" score="-INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="default-resource-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
