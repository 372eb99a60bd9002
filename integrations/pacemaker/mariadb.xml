<!-- A MariaDB primary and replica. See docs/guide/databases.md.
     The agent copies replication_port into CHANGE MASTER. Without the GTID option there, it attaches a replica at the position of the
     last promotion, and so skips the commits that the replica had missed.

     mariadb-notify: The replica applies the last commits in a notification, and is promoted even if that times out.
     mariadb-lag-stop: By default a failed stop, as after removing Forewarn's package, would fence the node.
     mariadb-nodes: The nodes that have a copy. Pacemaker would otherwise start the database on a node that you add later.

     Keep comments up here: crmsh cannot read a configuration that contains them. -->
<configuration>
  <resources>
    <clone id="mariadb-clone">
      <meta_attributes id="mariadb-clone-meta">
        <nvpair id="mariadb-clone-promotable" name="promotable" value="true"/>
        <nvpair id="mariadb-clone-notify" name="notify" value="true"/>
      </meta_attributes>
      <primitive id="mariadb" class="ocf" provider="forewarn" type="mysql">
        <instance_attributes id="mariadb-parameters">
          <nvpair id="mariadb-replication-user" name="replication_user" value="replication"/>
          <nvpair id="mariadb-replication-passwd" name="replication_passwd" value="CHANGE-ME"/>
          <nvpair id="mariadb-replication-port" name="replication_port" value="3306,MASTER_USE_GTID=current_pos"/>
        </instance_attributes>
        <operations>
          <op id="mariadb-start" name="start" interval="0" timeout="120s"/>
          <op id="mariadb-stop" name="stop" interval="0" timeout="120s"/>
          <op id="mariadb-promote" name="promote" interval="0" timeout="120s"/>
          <op id="mariadb-demote" name="demote" interval="0" timeout="120s"/>
          <op id="mariadb-notify" name="notify" interval="0" timeout="600s"/>
          <op id="mariadb-monitor-primary" name="monitor" role="Promoted" interval="20s" timeout="60s"/>
          <op id="mariadb-monitor-replica" name="monitor" role="Unpromoted" interval="30s" timeout="60s"/>
        </operations>
      </primitive>
    </clone>
    <primitive id="mariadb-address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="mariadb-address-parameters">
        <nvpair id="mariadb-address-ip" name="ip" value="192.0.2.50"/>
        <nvpair id="mariadb-address-netmask" name="cidr_netmask" value="24"/>
      </instance_attributes>
      <operations>
        <op id="mariadb-address-monitor" name="monitor" interval="10s" timeout="20s"/>
      </operations>
    </primitive>
    <primitive id="mariadb-relay-log" class="ocf" provider="forewarn" type="relay-log">
      <operations>
        <op id="mariadb-relay-log-start" name="start" interval="0" timeout="600s"/>
        <op id="mariadb-relay-log-stop" name="stop" interval="0" timeout="20s" on-fail="block"/>
        <op id="mariadb-relay-log-monitor" name="monitor" interval="60s" timeout="20s"/>
      </operations>
    </primitive>
    <clone id="mariadb-lag-clone">
      <primitive id="mariadb-lag" class="ocf" provider="forewarn" type="replica-lag">
        <instance_attributes id="mariadb-lag-parameters">
          <nvpair id="mariadb-lag-resource" name="resource" value="mariadb"/>
        </instance_attributes>
        <operations>
          <op id="mariadb-lag-stop" name="stop" interval="0" timeout="20s" on-fail="block"/>
          <op id="mariadb-lag-monitor" name="monitor" interval="5s" timeout="90s"/>
        </operations>
      </primitive>
    </clone>
  </resources>
  <constraints>
    <rsc_location id="mariadb-nodes" rsc="mariadb-clone">
      <rule id="mariadb-nodes-rule" score="-INFINITY" boolean-op="and">
        <expression id="mariadb-nodes-1" attribute="#uname" operation="ne" value="node-a"/>
        <expression id="mariadb-nodes-2" attribute="#uname" operation="ne" value="node-b"/>
      </rule>
    </rsc_location>
    <rsc_colocation id="mariadb-address-with-primary" rsc="mariadb-address" with-rsc="mariadb-clone" with-rsc-role="Promoted"
                    score="INFINITY"/>
    <rsc_order id="mariadb-promote-then-address" first="mariadb-clone" first-action="promote" then="mariadb-address"
               then-action="start"/>
    <rsc_colocation id="mariadb-relay-log-with-primary" rsc="mariadb-relay-log" with-rsc="mariadb-clone"
                    with-rsc-role="Promoted" score="INFINITY"/>
    <rsc_order id="mariadb-start-then-relay-log" first="mariadb-clone" then="mariadb-relay-log" kind="Optional"
               symmetrical="false"/>
    <rsc_order id="mariadb-relay-log-then-demote" first="mariadb-relay-log" first-action="start" then="mariadb-clone"
               then-action="demote" kind="Optional" symmetrical="false"/>
    <rsc_order id="mariadb-relay-log-then-address" first="mariadb-relay-log" first-action="start" then="mariadb-address"
               then-action="stop" kind="Optional" symmetrical="false"/>
    <rsc_order id="mariadb-relay-log-then-promote" first="mariadb-relay-log" first-action="start" then="mariadb-clone"
               then-action="promote" symmetrical="false"/>
  </constraints>
</configuration>
