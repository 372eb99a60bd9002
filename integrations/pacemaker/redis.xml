<!-- A Redis primary and replica. See docs/guide/databases.md.

     redis-clone-migration-threshold: A crashed primary that restarted in place would overwrite the replica with its older data.
     redis-lag-stop: By default a failed stop, as after removing Forewarn's package, would fence the node.
     redis-nodes: The nodes that have a copy. Pacemaker would otherwise start the database on a node that you add later.

     Keep comments up here: crmsh cannot read a configuration that contains them. -->
<configuration>
  <resources>
    <clone id="redis-clone">
      <meta_attributes id="redis-clone-meta">
        <nvpair id="redis-clone-promotable" name="promotable" value="true"/>
        <nvpair id="redis-clone-notify" name="notify" value="true"/>
        <nvpair id="redis-clone-migration-threshold" name="migration-threshold" value="1"/>
      </meta_attributes>
      <primitive id="redis" class="ocf" provider="forewarn" type="redis">
        <instance_attributes id="redis-parameters">
          <nvpair id="redis-config" name="config" value="/etc/redis/redis.conf"/>
          <nvpair id="redis-wait-last-known-master" name="wait_last_known_master" value="true"/>
        </instance_attributes>
        <operations>
          <op id="redis-start" name="start" interval="0" timeout="120s"/>
          <op id="redis-stop" name="stop" interval="0" timeout="120s"/>
          <op id="redis-promote" name="promote" interval="0" timeout="120s"/>
          <op id="redis-demote" name="demote" interval="0" timeout="120s"/>
          <op id="redis-notify" name="notify" interval="0" timeout="90s"/>
          <op id="redis-monitor-primary" name="monitor" role="Promoted" interval="20s" timeout="60s"/>
          <op id="redis-monitor-replica" name="monitor" role="Unpromoted" interval="25s" timeout="60s"/>
        </operations>
      </primitive>
    </clone>
    <primitive id="redis-address" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="redis-address-parameters">
        <nvpair id="redis-address-ip" name="ip" value="192.0.2.50"/>
        <nvpair id="redis-address-netmask" name="cidr_netmask" value="24"/>
      </instance_attributes>
      <operations>
        <op id="redis-address-monitor" name="monitor" interval="10s" timeout="20s"/>
      </operations>
    </primitive>
    <clone id="redis-lag-clone">
      <primitive id="redis-lag" class="ocf" provider="forewarn" type="replica-lag">
        <instance_attributes id="redis-lag-parameters">
          <nvpair id="redis-lag-resource" name="resource" value="redis"/>
        </instance_attributes>
        <operations>
          <op id="redis-lag-stop" name="stop" interval="0" timeout="20s" on-fail="block"/>
          <op id="redis-lag-monitor" name="monitor" interval="5s" timeout="90s"/>
        </operations>
      </primitive>
    </clone>
  </resources>
  <constraints>
    <rsc_location id="redis-nodes" rsc="redis-clone">
      <rule id="redis-nodes-rule" score="-INFINITY" boolean-op="and">
        <expression id="redis-nodes-1" attribute="#uname" operation="ne" value="node-a"/>
        <expression id="redis-nodes-2" attribute="#uname" operation="ne" value="node-b"/>
      </rule>
    </rsc_location>
    <rsc_colocation id="redis-address-with-primary" rsc="redis-address" with-rsc="redis-clone" with-rsc-role="Promoted"
                    score="INFINITY"/>
    <rsc_order id="redis-promote-then-address" first="redis-clone" first-action="promote" then="redis-address"
               then-action="start"/>
  </constraints>
</configuration>
