<!-- A PostgreSQL primary and standby under PAF, in Debian's layout. See docs/guide/databases.md.

     pg-lag-stop: By default a failed stop, as after removing Forewarn's package, would fence the primary.
     pg-nodes: The nodes that have a copy. Pacemaker would otherwise start the database on a node that you add later.
     pg-demote-then-address: The standby may receive the primary's last records through this address.

     Keep comments up here: crmsh cannot read a configuration that contains them. -->
<configuration>
  <resources>
    <clone id="pg-clone">
      <meta_attributes id="pg-clone-meta">
        <nvpair id="pg-clone-promotable" name="promotable" value="true"/>
        <nvpair id="pg-clone-notify" name="notify" value="true"/>
      </meta_attributes>
      <primitive id="pg" class="ocf" provider="forewarn" type="pgsqlms">
        <instance_attributes id="pg-parameters">
          <nvpair id="pg-bindir" name="bindir" value="/usr/lib/postgresql/15/bin"/>
          <nvpair id="pg-pgdata" name="pgdata" value="/etc/postgresql/15/main"/>
          <nvpair id="pg-datadir" name="datadir" value="/var/lib/postgresql/15/main"/>
        </instance_attributes>
        <operations>
          <op id="pg-start" name="start" interval="0" timeout="120s"/>
          <op id="pg-stop" name="stop" interval="0" timeout="120s"/>
          <op id="pg-promote" name="promote" interval="0" timeout="120s"/>
          <op id="pg-demote" name="demote" interval="0" timeout="120s"/>
          <op id="pg-notify" name="notify" interval="0" timeout="90s"/>
          <op id="pg-monitor-primary" name="monitor" role="Promoted" interval="15s" timeout="60s"/>
          <op id="pg-monitor-replica" name="monitor" role="Unpromoted" interval="16s" timeout="60s"/>
        </operations>
      </primitive>
    </clone>
    <primitive id="pg-address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="pg-address-parameters">
        <nvpair id="pg-address-ip" name="ip" value="192.0.2.50"/>
        <nvpair id="pg-address-netmask" name="cidr_netmask" value="24"/>
      </instance_attributes>
      <operations>
        <op id="pg-address-monitor" name="monitor" interval="10s" timeout="20s"/>
      </operations>
    </primitive>
    <primitive id="pg-lag" class="ocf" provider="forewarn" type="pgsql-lag">
      <instance_attributes id="pg-lag-parameters">
        <nvpair id="pg-lag-resource" name="resource" value="pg"/>
      </instance_attributes>
      <operations>
        <op id="pg-lag-stop" name="stop" interval="0" timeout="20s" on-fail="block"/>
        <op id="pg-lag-monitor" name="monitor" interval="5s" timeout="60s"/>
      </operations>
    </primitive>
  </resources>
  <constraints>
    <rsc_location id="pg-nodes" rsc="pg-clone">
      <rule id="pg-nodes-rule" score="-INFINITY" boolean-op="and">
        <expression id="pg-nodes-1" attribute="#uname" operation="ne" value="node-a"/>
        <expression id="pg-nodes-2" attribute="#uname" operation="ne" value="node-b"/>
      </rule>
    </rsc_location>
    <rsc_colocation id="pg-address-with-primary" rsc="pg-address" with-rsc="pg-clone" with-rsc-role="Promoted"
                    score="INFINITY"/>
    <rsc_order id="pg-promote-then-address" first="pg-clone" first-action="promote" then="pg-address"
               then-action="start" symmetrical="false"/>
    <rsc_order id="pg-demote-then-address" first="pg-clone" first-action="demote" then="pg-address"
               then-action="stop" symmetrical="false" kind="Optional"/>
    <rsc_colocation id="pg-lag-with-primary" rsc="pg-lag" with-rsc="pg-clone" with-rsc-role="Promoted"
                    score="INFINITY" influence="false"/>
  </constraints>
</configuration>
