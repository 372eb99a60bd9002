<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="8" num_updates="10" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:49:44 2027" update-origin="node-a" update-client="cibadmin" update-user="forewarn-actuator" have-quorum="1" dc-uuid="2">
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
          <nvpair id="nodes-1-forewarn-mark" name="forewarn-mark" value="-60000"/>
          <nvpair id="nodes-1-standby" name="standby" value="yes"/>
          <nvpair id="nodes-1-forewarn-standby" name="forewarn-standby" value="owner=agent;reason=memory.uncorrectable-error;since=1799488183;until=0;id=998b85efefs"/>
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
      <rsc_location id="forewarn-move-node-a-1" rsc-pattern="^(svc)$">
        <rule id="forewarn-move-node-a-1-rule" score="100001">
          <expression id="forewarn-move-node-a-1-if0" attribute="#uname" operation="eq" value="node-b"/>
        </rule>
      </rsc_location>
      <rsc_location id="forewarn-move-node-a-2" rsc-pattern="!^(fence-a|fence-b|svc)$">
        <rule id="forewarn-move-node-a-2-rule" score="1">
          <expression id="forewarn-move-node-a-2-if0" attribute="#uname" operation="eq" value="node-b"/>
        </rule>
      </rsc_location>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="default-resource-stickiness" name="resource-stickiness" value="1000"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
