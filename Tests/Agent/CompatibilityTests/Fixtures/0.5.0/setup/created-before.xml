<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="20" num_updates="3" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:45:21 2027" update-origin="node-a" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="false"/>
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
