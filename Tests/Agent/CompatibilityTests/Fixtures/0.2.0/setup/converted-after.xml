<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="11" num_updates="24" crm_feature_set="3.16.1" cib-last-written="Thu Dec 31 20:25:54 2026" update-origin="node-b" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-node-health-strategy" name="node-health-strategy" value="progressive"/>
        <nvpair id="cib-bootstrap-options-node-health-base" name="node-health-base" value="100000"/>
        <nvpair id="cib-bootstrap-options-node-health-red" name="node-health-red" value="-20000"/>
        <nvpair id="cib-bootstrap-options-node-health-yellow" name="node-health-yellow" value="-500"/>
        <nvpair id="cib-bootstrap-options-priority-fencing-delay" name="priority-fencing-delay" value="16s"/>
        <nvpair id="cib-bootstrap-options-stonith-action" name="stonith-action" value="off"/>
      </cluster_property_set>
      <cluster_property_set id="forewarn-setup">
        <nvpair id="forewarn-undo" name="forewarn-undo" value="cib-bootstrap-options-node-health-strategy/progressive cib-bootstrap-options-node-health-base/100000 cib-bootstrap-options-node-health-red/-20000 cib-bootstrap-options-node-health-yellow/-500 default-resource-stickiness/1000/100 ipmi-a-meta/ ipmi-a-meta-allow-unhealthy-nodes/true ipmi-a-meta-failure-timeout/300s ipmi-a-place/ ipmi-b-meta/ ipmi-b-meta-allow-unhealthy-nodes/true ipmi-b-meta-failure-timeout/300s ipmi-b-place/ ipmi-a-options-pcmk_list_action/monitor ipmi-a-pcmk_delay_max/0s/5 ipmi-b-options-pcmk_delay_base/8s ipmi-b-pcmk_delay_max/0s/5 cib-bootstrap-options-priority-fencing-delay/16s ipmi-b-options-pcmk_list_action/monitor cib-bootstrap-options-stonith-action/off ipmi-a/fence_forewarn/fence_ipmilan ipmi-a-options-bmc_identity/a123456789abcdefa12345670000027a%2f4753%2f3842%2f0 ipmi-a-options-workaround_flags/opensesspriv ipmi-b/fence_forewarn/fence_ipmilan ipmi-b-options-bmc_identity/a123456789abcdefa12345670000027b%2f4753%2f3842%2f0 ipmi-b-options-workaround_flags/opensesspriv"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-.health-forewarn" name="#health-forewarn" value="-500"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node-b">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-.health-forewarn" name="#health-forewarn" value="-500"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="ipmi-a" class="stonith" type="fence_forewarn">
        <meta_attributes id="ipmi-a-meta">
          <nvpair id="ipmi-a-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
          <nvpair id="ipmi-a-meta-failure-timeout" name="failure-timeout" value="300s"/>
        </meta_attributes>
        <instance_attributes id="ipmi-a-attributes">
          <nvpair id="ipmi-a-ipaddr" name="ipaddr" value="10.63.0.11"/>
          <nvpair id="ipmi-a-login" name="login" value="fence"/>
          <nvpair id="ipmi-a-passwd" name="passwd" value="fencepass"/>
          <nvpair id="ipmi-a-lanplus" name="lanplus" value="1"/>
          <nvpair id="ipmi-a-cipher" name="cipher" value="3"/>
          <nvpair id="ipmi-a-privlvl" name="privlvl" value="operator"/>
          <nvpair id="ipmi-a-pcmk_host_list" name="pcmk_host_list" value="node-a"/>
          <nvpair id="ipmi-a-pcmk_delay_max" name="pcmk_delay_max" value="0s"/>
          <nvpair id="ipmi-a-options-pcmk_list_action" name="pcmk_list_action" value="monitor"/>
          <nvpair id="ipmi-a-options-bmc_identity" name="bmc_identity" value="a123456789abcdefa12345670000027a/4753/3842/0"/>
          <nvpair id="ipmi-a-options-workaround_flags" name="workaround_flags" value="opensesspriv"/>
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
          <nvpair id="ipmi-b-ipaddr" name="ipaddr" value="10.63.0.12"/>
          <nvpair id="ipmi-b-login" name="login" value="fence"/>
          <nvpair id="ipmi-b-passwd" name="passwd" value="fencepass"/>
          <nvpair id="ipmi-b-lanplus" name="lanplus" value="1"/>
          <nvpair id="ipmi-b-cipher" name="cipher" value="3"/>
          <nvpair id="ipmi-b-privlvl" name="privlvl" value="operator"/>
          <nvpair id="ipmi-b-pcmk_host_list" name="pcmk_host_list" value="node-b"/>
          <nvpair id="ipmi-b-pcmk_delay_max" name="pcmk_delay_max" value="0s"/>
          <nvpair id="ipmi-b-options-pcmk_delay_base" name="pcmk_delay_base" value="8s"/>
          <nvpair id="ipmi-b-options-pcmk_list_action" name="pcmk_list_action" value="monitor"/>
          <nvpair id="ipmi-b-options-bmc_identity" name="bmc_identity" value="a123456789abcdefa12345670000027b/4753/3842/0"/>
          <nvpair id="ipmi-b-options-workaround_flags" name="workaround_flags" value="opensesspriv"/>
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
        <nvpair id="default-resource-stickiness" name="resource-stickiness" value="1000"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
