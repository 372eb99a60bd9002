<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="9" num_updates="24" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:45:14 2027" update-origin="node-a" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a"/>
      <node id="2" uname="node-b"/>
    </nodes>
    <resources>
      <primitive id="ipmi-a" class="stonith" type="fence_ipmilan">
        <instance_attributes id="ipmi-a-attributes">
          <nvpair id="ipmi-a-ipaddr" name="ipaddr" value="10.63.0.101"/>
          <nvpair id="ipmi-a-login" name="login" value="fence"/>
          <nvpair id="ipmi-a-passwd" name="passwd" value="fencepass"/>
          <nvpair id="ipmi-a-lanplus" name="lanplus" value="1"/>
          <nvpair id="ipmi-a-cipher" name="cipher" value="3"/>
          <nvpair id="ipmi-a-privlvl" name="privlvl" value="operator"/>
          <nvpair id="ipmi-a-pcmk_host_list" name="pcmk_host_list" value="node-a"/>
          <nvpair id="ipmi-a-pcmk_delay_max" name="pcmk_delay_max" value="5"/>
        </instance_attributes>
        <operations>
          <op id="ipmi-a-monitor" name="monitor" interval="60s"/>
        </operations>
      </primitive>
      <primitive id="ipmi-b" class="stonith" type="fence_ipmilan">
        <instance_attributes id="ipmi-b-attributes">
          <nvpair id="ipmi-b-ipaddr" name="ipaddr" value="10.63.0.102"/>
          <nvpair id="ipmi-b-login" name="login" value="fence"/>
          <nvpair id="ipmi-b-passwd" name="passwd" value="fencepass"/>
          <nvpair id="ipmi-b-lanplus" name="lanplus" value="1"/>
          <nvpair id="ipmi-b-cipher" name="cipher" value="3"/>
          <nvpair id="ipmi-b-privlvl" name="privlvl" value="operator"/>
          <nvpair id="ipmi-b-pcmk_host_list" name="pcmk_host_list" value="node-b"/>
          <nvpair id="ipmi-b-pcmk_delay_max" name="pcmk_delay_max" value="5"/>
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
    <constraints/>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="default-resource-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
