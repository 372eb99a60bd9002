<!-- A virtual machine that keeps running when its live migration fails. See docs/guide/virtual-machines.md.

     vm1-migrate-options: Slows a guest down that changes its memory faster than it is copied.
     vm1-autoset-*: Otherwise the resource agent's monitor changes the cluster configuration.
     vm1-migrate-to: Without on-fail="block", Pacemaker stops the healthy guest when a migration fails or times out.

     Keep comments up here: crmsh cannot read a configuration that contains them. -->
<configuration>
  <resources>
    <primitive id="vm1" class="ocf" provider="forewarn" type="VirtualDomain">
      <instance_attributes id="vm1-parameters">
        <nvpair id="vm1-config" name="config" value="/etc/libvirt/vm1.xml"/>
        <nvpair id="vm1-hypervisor" name="hypervisor" value="qemu:///system"/>
        <nvpair id="vm1-transport" name="migration_transport" value="ssh"/>
        <nvpair id="vm1-migrate-options" name="migrate_options" value="--auto-converge"/>
        <nvpair id="vm1-force-stop" name="force_stop" value="false"/>
        <nvpair id="vm1-autoset-cpu" name="autoset_utilization_cpu" value="false"/>
        <nvpair id="vm1-autoset-host-memory" name="autoset_utilization_host_memory" value="false"/>
        <nvpair id="vm1-autoset-hv-memory" name="autoset_utilization_hv_memory" value="false"/>
      </instance_attributes>
      <meta_attributes id="vm1-meta">
        <nvpair id="vm1-allow-migrate" name="allow-migrate" value="true"/>
      </meta_attributes>
      <operations>
        <op id="vm1-start" name="start" interval="0" timeout="120s"/>
        <op id="vm1-stop" name="stop" interval="0" timeout="180s"/>
        <op id="vm1-monitor" name="monitor" interval="10s" timeout="60s"/>
        <op id="vm1-migrate-to" name="migrate_to" interval="0" timeout="1200s" on-fail="block"/>
        <op id="vm1-migrate-from" name="migrate_from" interval="0" timeout="120s" on-fail="block"/>
      </operations>
    </primitive>
  </resources>
  <constraints/>
</configuration>
