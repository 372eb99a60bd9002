<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="22" num_updates="16" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:45:24 2027" update-origin="node-b" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-stonith-action" name="stonith-action" value="off"/>
        <nvpair id="cib-bootstrap-options-stonith-timeout" name="stonith-timeout" value="300s"/>
        <nvpair id="cib-bootstrap-options-stonith-max-attempts" name="stonith-max-attempts" value="100"/>
      </cluster_property_set>
      <cluster_property_set id="forewarn-setup">
        <nvpair id="forewarn-undo" name="forewarn-undo" value="fence-node-a/fence_forewarn fence-node-a-options/ fence-node-a-options-bmc_identity/a123456789abcdefa1234567000002d4%2f4753%2f3842%2f0 fence-node-a-options-cipher/3 fence-node-a-options-ip/10.63.0.101 fence-node-a-options-password_file/%2fetc%2fforewarn%2fbmc-node-a.password fence-node-a-options-pcmk_host_list/node-a fence-node-a-options-privlvl/operator fence-node-a-options-username/fence fence-node-a-options-workaround_flags/opensesspriv fence-node-b/fence_forewarn fence-node-b-options/ fence-node-b-options-bmc_identity/a123456789abcdefa1234567000002d5%2f4753%2f3842%2f0 fence-node-b-options-cipher/3 fence-node-b-options-ip/10.63.0.102 fence-node-b-options-password_file/%2fetc%2fforewarn%2fbmc-node-b.password fence-node-b-options-pcmk_host_list/node-b fence-node-b-options-privlvl/operator fence-node-b-options-username/fence fence-node-b-options-workaround_flags/opensesspriv fence-node-a-meta/ fence-node-a-meta-allow-unhealthy-nodes/true fence-node-a-meta-failure-timeout/300s fence-node-a-monitor/ fence-node-a-place/ fence-node-b-meta/ fence-node-b-meta-allow-unhealthy-nodes/true fence-node-b-meta-failure-timeout/300s fence-node-b-monitor/ fence-node-b-place/ cib-bootstrap-options-stonith-action/off option-stonith-enabled/true/false fence-node-a-options-pcmk_list_action/monitor cib-bootstrap-options-stonith-timeout/300s cib-bootstrap-options-stonith-max-attempts/100 fence-node-a-options-delay/28 fence-node-a-options-head_start/auto fence-node-b-options-delay/14 fence-node-b-options-head_start/never fence-node-b-options-pcmk_list_action/monitor"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a"/>
      <node id="2" uname="node-b"/>
    </nodes>
    <resources>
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
      <primitive id="fence-node-a" class="stonith" type="fence_forewarn">
        <meta_attributes id="fence-node-a-meta">
          <nvpair id="fence-node-a-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
          <nvpair id="fence-node-a-meta-failure-timeout" name="failure-timeout" value="300s"/>
        </meta_attributes>
        <instance_attributes id="fence-node-a-options">
          <nvpair id="fence-node-a-options-bmc_identity" name="bmc_identity" value="a123456789abcdefa1234567000002d4/4753/3842/0"/>
          <nvpair id="fence-node-a-options-cipher" name="cipher" value="3"/>
          <nvpair id="fence-node-a-options-ip" name="ip" value="10.63.0.101"/>
          <nvpair id="fence-node-a-options-password_file" name="password_file" value="/etc/forewarn/bmc-node-a.password"/>
          <nvpair id="fence-node-a-options-pcmk_host_list" name="pcmk_host_list" value="node-a"/>
          <nvpair id="fence-node-a-options-privlvl" name="privlvl" value="operator"/>
          <nvpair id="fence-node-a-options-username" name="username" value="fence"/>
          <nvpair id="fence-node-a-options-workaround_flags" name="workaround_flags" value="opensesspriv"/>
          <nvpair id="fence-node-a-options-pcmk_list_action" name="pcmk_list_action" value="monitor"/>
          <nvpair id="fence-node-a-options-delay" name="delay" value="28"/>
          <nvpair id="fence-node-a-options-head_start" name="head_start" value="auto"/>
        </instance_attributes>
        <operations>
          <op id="fence-node-a-monitor" name="monitor" interval="60s" timeout="30s"/>
        </operations>
      </primitive>
      <primitive id="fence-node-b" class="stonith" type="fence_forewarn">
        <meta_attributes id="fence-node-b-meta">
          <nvpair id="fence-node-b-meta-allow-unhealthy-nodes" name="allow-unhealthy-nodes" value="true"/>
          <nvpair id="fence-node-b-meta-failure-timeout" name="failure-timeout" value="300s"/>
        </meta_attributes>
        <instance_attributes id="fence-node-b-options">
          <nvpair id="fence-node-b-options-bmc_identity" name="bmc_identity" value="a123456789abcdefa1234567000002d5/4753/3842/0"/>
          <nvpair id="fence-node-b-options-cipher" name="cipher" value="3"/>
          <nvpair id="fence-node-b-options-ip" name="ip" value="10.63.0.102"/>
          <nvpair id="fence-node-b-options-password_file" name="password_file" value="/etc/forewarn/bmc-node-b.password"/>
          <nvpair id="fence-node-b-options-pcmk_host_list" name="pcmk_host_list" value="node-b"/>
          <nvpair id="fence-node-b-options-privlvl" name="privlvl" value="operator"/>
          <nvpair id="fence-node-b-options-username" name="username" value="fence"/>
          <nvpair id="fence-node-b-options-workaround_flags" name="workaround_flags" value="opensesspriv"/>
          <nvpair id="fence-node-b-options-delay" name="delay" value="14"/>
          <nvpair id="fence-node-b-options-head_start" name="head_start" value="never"/>
          <nvpair id="fence-node-b-options-pcmk_list_action" name="pcmk_list_action" value="monitor"/>
        </instance_attributes>
        <operations>
          <op id="fence-node-b-monitor" name="monitor" interval="60s" timeout="30s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="fence-node-a-place" rsc="fence-node-a" node="node-a" score="-INFINITY"/>
      <rsc_location id="fence-node-b-place" rsc="fence-node-b" node="node-b" score="-INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="default-resource-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
