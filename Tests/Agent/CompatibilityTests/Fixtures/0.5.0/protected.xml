<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="9" num_updates="4" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:46:27 2027" update-origin="node-b" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="2">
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
      <cluster_property_set id="forewarn-protect">
        <nvpair id="forewarn-protect-vm1" name="forewarn-protect-vm1" value="eyJiYXNlbGluZSI6eyJtZW1vcnkiOlsiMXFkYmVudDR6ZyJdLCJkZXZpY2VzIjpbImNvbnNvbGUgMSIsImRpc2sgdmRhIiwiaW5wdXQgMSIsImludGVyZmFjZSA1Mjo1NDowMDo2NDowMDo2NCIsIm1lbWJhbGxvb24gMSIsInNlcmlhbCAxIiwic2VyaWFsIDIiXSwicHJvY2Vzc29ycyI6WyIxdjVob2VuaGN2Il0sImRpc2sgdmRhIjpbIjJrd2xycG51cmsiXSwibmV0d29ya3MiOlsiMmZ5NWlwMXd6dSJdfSwib3JpZ2luIjoibm9kZS1hIiwibm9kZXMiOlsibm9kZS1hIiwibm9kZS1iIl0sInRyYW5zcG9ydCI6InRjcCIsImhhZEF1dG9zdGFydCI6ZmFsc2UsIm5hbWUiOiJ2bTEiLCJlZGl0b3JCYXNlbGluZSI6eyJkZXZpY2VzIGludGVyZmFjZSA1Mjo1NDowMDo2NDowMDo2NCI6WyIyZDRiZGVmeDQwIl0sImRldmljZXMgY29uc29sZSAxIjpbImFzNWJiODc2Il0sImRpc2sgdmRhIjpbIjJrd2xycG51cmsiXSwiZGV2aWNlcyBpbnB1dCAxIjpbImh1NTQ0ZWowNiJdLCJtZW1vcnkiOlsiMXFkYmVudDR6ZyJdLCJkZXZpY2VzIHNlcmlhbCAyIjpbIjI4dHFyaG1yZDYiXSwiZGV2aWNlcyBzZXJpYWwgMSI6WyI5eHVlZWJ6d3oiXSwicHJvY2Vzc29ycyI6WyIxdjVob2VuaGN2Il0sImRldmljZXMiOltdLCJuZXR3b3JrcyI6WyIyZnk1aXAxd3p1Il0sImRldmljZXMgbWVtYmFsbG9vbiAxIjpbIjI2ajd5Z3VwNm0iXSwiZGV2aWNlcyBkaXNrIHZkYSI6WyIxdHFyN2htM25qIl19LCJkaWdlc3QiOiIxd29wcGQyNWpsIiwicmVzb3VyY2UiOiJ2bTEiLCJzdG9yYWdlIjp7InByb3ZpZGVycyI6W10sImlkZW50aXRpZXMiOnt9fSwicHJlcGFyZWQiOlsibm9kZS1hIiwibm9kZS1iIl19"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a"/>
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
      <primitive id="vm1" class="ocf" provider="heartbeat" type="VirtualDomain">
        <instance_attributes id="vm1-instance_attributes">
          <nvpair id="vm1-instance_attributes-config" name="config" value="/etc/libvirt/vm1.xml"/>
          <nvpair id="vm1-instance_attributes-hypervisor" name="hypervisor" value="qemu:///system"/>
          <nvpair id="vm1-instance_attributes-migration_transport" name="migration_transport" value="tcp"/>
          <nvpair id="vm1-instance_attributes-migrateuri" name="migrateuri" value="tcp://%n"/>
          <nvpair id="vm1-instance_attributes-migrate_options" name="migrate_options" value="--auto-converge"/>
          <nvpair id="vm1-instance_attributes-autoset_utilization_cpu" name="autoset_utilization_cpu" value="false"/>
          <nvpair id="vm1-instance_attributes-autoset_utilization_host_memory" name="autoset_utilization_host_memory" value="false"/>
          <nvpair id="vm1-instance_attributes-autoset_utilization_hv_memory" name="autoset_utilization_hv_memory" value="false"/>
        </instance_attributes>
        <meta_attributes id="vm1-meta_attributes">
          <nvpair id="vm1-meta_attributes-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="vm1-start-interval-0s" name="start" interval="0s" timeout="120s"/>
          <op id="vm1-stop-interval-0s" name="stop" interval="0s" timeout="180s"/>
          <op id="vm1-migrate_to-interval-0s" name="migrate_to" interval="0s" timeout="1200s" on-fail="block"/>
          <op id="vm1-migrate_from-interval-0s" name="migrate_from" interval="0s" timeout="120s" on-fail="block"/>
          <op id="vm1-monitor-interval-30s" name="monitor" interval="30s" timeout="120s"/>
        </operations>
        <meta_attributes id="vm1-forewarn" score="INFINITY">
          <nvpair id="vm1-forewarn-forewarn-domain" name="forewarn-domain" value="dm0x"/>
          <nvpair id="vm1-forewarn-forewarn-disks" name="forewarn-disks" value="vda:2kwlrpnurk"/>
        </meta_attributes>
      </primitive>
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
  <status/>
</cib>
