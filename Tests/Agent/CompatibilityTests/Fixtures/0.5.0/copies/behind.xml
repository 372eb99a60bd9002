<cib validate-with="pacemaker-3.9" admin_epoch="2" epoch="13" num_updates="2" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:42:43 2027" update-origin="node-a" update-client="cibadmin" update-user="hacluster" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="option-stonith-action" name="stonith-action" value="off"/>
        <nvpair id="option-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="option-priority-fencing-delay" name="priority-fencing-delay" value="0s"/>
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="lab"/>
      </cluster_property_set>
      <cluster_property_set id="redis_replication">
        <nvpair id="redis_replication-redis_REPL_INFO" name="redis_REPL_INFO" value="node-b"/>
      </cluster_property_set>
      <cluster_property_set id="forewarn-primary-redis-absent">
        <nvpair id="forewarn-primary-redis-absent-1" name="redis-left-behind-node-a" value="replica 1799487763"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="on"/>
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
      <clone id="redis-clone">
        <meta_attributes id="redis-clone-meta">
          <nvpair id="redis-clone-promotable" name="promotable" value="true"/>
          <nvpair id="redis-clone-notify" name="notify" value="true"/>
          <nvpair id="redis-clone-migration-threshold" name="migration-threshold" value="1"/>
        </meta_attributes>
        <primitive id="redis" class="ocf" provider="heartbeat" type="redis">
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
          <nvpair id="redis-address-ip" name="ip" value="10.61.0.101"/>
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
      <rsc_location id="ban-fence-a" rsc="fence-a" node="node-a" score="-INFINITY"/>
      <rsc_location id="ban-fence-b" rsc="fence-b" node="node-b" score="-INFINITY"/>
      <rsc_location id="redis-nodes" rsc="redis-clone">
        <rule id="redis-nodes-rule" score="-INFINITY" boolean-op="and">
          <expression id="redis-nodes-1" attribute="#uname" operation="ne" value="node-a"/>
          <expression id="redis-nodes-2" attribute="#uname" operation="ne" value="node-b"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="redis-address-with-primary" rsc="redis-address" with-rsc="redis-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="redis-promote-then-address" first="redis-clone" first-action="promote" then="redis-address" then-action="start"/>
      <rsc_location id="forewarn-primary-redis" rsc="redis-clone">
        <rule id="forewarn-primary-redis-rule" score="-INFINITY" role="Promoted">
          <rule id="forewarn-primary-redis-nodes" score="0" boolean-op="or">
            <expression id="forewarn-primary-redis-last" attribute="#uname" operation="ne" value="node-b"/>
            <expression id="forewarn-primary-redis-any" attribute="#uname" operation="defined"/>
          </rule>
          <expression id="forewarn-primary-redis-behind" attribute="redis-promotable" operation="not_defined"/>
        </rule>
      </rsc_location>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="default-resource-stickiness" name="resource-stickiness" value="1000"/>
      </meta_attributes>
    </rsc_defaults>
    <alerts>
      <alert id="forewarn-primary-redis-alert" path="/usr/lib/forewarn/promotion-alert">
        <select>
          <select_resources/>
        </select>
        <instance_attributes id="forewarn-primary-redis-alert-parameters">
          <nvpair id="forewarn-primary-redis-alert-resource" name="resource" value="redis"/>
        </instance_attributes>
      </alert>
    </alerts>
  </configuration>
  <status>
    <node_state id="2" uname="node-b" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.forewarn-outside-guests" name="#forewarn-outside-guests" value="none"/>
          <nvpair id="status-2-forewarn-level" name="forewarn-level" value="0"/>
          <nvpair id="status-2-redis-lag-status" name="redis-lag-status" value="unknown"/>
          <nvpair id="status-2-master-redis" name="master-redis" value="1"/>
          <nvpair id="status-2-redis-promotable" name="redis-promotable" value="true"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="fence-a" type="fence_forewarn" class="stonith">
            <lrm_rsc_op id="fence-a_last_0" operation_key="fence-a_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="5:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;5:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1799487730" exec-time="116" queue-time="0" op-digest="2c493796bc42db8235a3c5db5a15ed52" op-secure-params="  passwd password  " op-secure-digest="2c493796bc42db8235a3c5db5a15ed52"/>
            <lrm_rsc_op id="fence-a_monitor_10000" operation_key="fence-a_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;6:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="15" rc-code="0" op-status="0" interval="10000" last-rc-change="1799487731" exec-time="237" queue-time="0" op-digest="f772e911f6d199d4690489da35289fc6" op-secure-params="  passwd password  " op-secure-digest="f772e911f6d199d4690489da35289fc6"/>
          </lrm_resource>
          <lrm_resource id="fence-b" type="fence_forewarn" class="stonith">
            <lrm_rsc_op id="fence-b_last_0" operation_key="fence-b_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:0:7:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:7;6:0:7:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1799487730" exec-time="0" queue-time="0" op-digest="444aeed05fc7d0d8b41bc8a32340b10a" op-secure-params="  passwd password  " op-secure-digest="444aeed05fc7d0d8b41bc8a32340b10a"/>
          </lrm_resource>
          <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;15:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="44" rc-code="0" op-status="0" interval="0" last-rc-change="1799487759" exec-time="116" queue-time="0" op-digest="71174f4c6eacbc77a80ed2f12ed1d923"/>
            <lrm_rsc_op id="vip_monitor_10000" operation_key="vip_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;16:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="46" rc-code="0" op-status="0" interval="10000" last-rc-change="1799487759" exec-time="127" queue-time="0" op-digest="6b9a0b448092aa2dd1ebdcecaf4efb1a"/>
          </lrm_resource>
          <lrm_resource id="app" type="app" class="ocf" provider="lab">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;18:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="48" rc-code="0" op-status="0" interval="0" last-rc-change="1799487760" exec-time="53" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="app_monitor_10000" operation_key="app_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="19:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;19:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="50" rc-code="0" op-status="0" interval="10000" last-rc-change="1799487760" exec-time="5" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="redis-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="redis-address_last_0" operation_key="redis-address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="51:6:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;51:6:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="42" rc-code="0" op-status="0" interval="0" last-rc-change="1799487750" exec-time="797" queue-time="7" op-digest="3144b9c16f899c1c66b65dfd355b6cc1"/>
            <lrm_rsc_op id="redis-address_monitor_10000" operation_key="redis-address_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="52:6:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;52:6:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="43" rc-code="0" op-status="0" interval="10000" last-rc-change="1799487751" exec-time="683" queue-time="0" op-digest="b27eb5dc1c7cf4abc454c0b8bfde55b2"/>
          </lrm_resource>
          <lrm_resource id="redis" type="redis" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="redis_last_0" operation_key="redis_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="21:5:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;21:5:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="39" rc-code="0" op-status="0" interval="0" last-rc-change="1799487746" exec-time="752" queue-time="4" op-digest="7e2f753671bf1e86998338902248255f" op-secure-params="  user  " op-secure-digest="7e2f753671bf1e86998338902248255f"/>
            <lrm_rsc_op id="redis_monitor_20000" operation_key="redis_monitor_20000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="23:6:8:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:8;23:6:8:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="41" rc-code="8" op-status="0" interval="20000" last-rc-change="1799487751" exec-time="1325" queue-time="0" op-digest="86fa562e132d54be011f13ec97de1cdd" op-secure-params="  user  " op-secure-digest="86fa562e132d54be011f13ec97de1cdd"/>
          </lrm_resource>
          <lrm_resource id="redis-lag" type="replica-lag" class="ocf" provider="forewarn">
            <lrm_rsc_op id="redis-lag_last_0" operation_key="redis-lag_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="51:4:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;51:4:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="34" rc-code="0" op-status="0" interval="0" last-rc-change="1799487738" exec-time="534" queue-time="0" op-digest="28040ef346edd2e2585a8a7cd7d1c98d"/>
            <lrm_rsc_op id="redis-lag_monitor_5000" operation_key="redis-lag_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="52:4:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;52:4:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-b" call-id="35" rc-code="0" op-status="0" interval="5000" last-rc-change="1799487739" exec-time="1038" queue-time="0" op-digest="ac4ce5e5532b4ae348a2c4753df3b8b9"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node-a" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-.forewarn-outside-guests" name="#forewarn-outside-guests" value="none"/>
          <nvpair id="status-1-forewarn-level" name="forewarn-level" value="0"/>
          <nvpair id="status-1-master-redis" name="master-redis" value="1"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="fence-a" type="fence_forewarn" class="stonith">
            <lrm_rsc_op id="fence-a_last_0" operation_key="fence-a_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="1:0:7:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:7;1:0:7:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1799487730" exec-time="19" queue-time="0" op-digest="2c493796bc42db8235a3c5db5a15ed52" op-secure-params="  passwd password  " op-secure-digest="2c493796bc42db8235a3c5db5a15ed52"/>
          </lrm_resource>
          <lrm_resource id="fence-b" type="fence_forewarn" class="stonith">
            <lrm_rsc_op id="fence-b_last_0" operation_key="fence-b_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:13:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;12:13:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="55" rc-code="0" op-status="0" interval="0" last-rc-change="1799487762" exec-time="0" queue-time="0" op-digest="444aeed05fc7d0d8b41bc8a32340b10a" op-secure-params="  passwd password  " op-secure-digest="444aeed05fc7d0d8b41bc8a32340b10a"/>
            <lrm_rsc_op id="fence-b_monitor_10000" operation_key="fence-b_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;8:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="15" rc-code="0" op-status="0" interval="10000" last-rc-change="1799487730" exec-time="213" queue-time="0" op-digest="d8526929fd778cf038c1038b6b6c15c9" op-secure-params="  passwd password  " op-secure-digest="d8526929fd778cf038c1038b6b6c15c9"/>
          </lrm_resource>
          <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="14:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;14:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="51" rc-code="0" op-status="0" interval="0" last-rc-change="1799487759" exec-time="215" queue-time="0" op-digest="71174f4c6eacbc77a80ed2f12ed1d923"/>
            <lrm_rsc_op id="vip_monitor_10000" operation_key="vip_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;10:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="21" rc-code="0" op-status="0" interval="10000" last-rc-change="1799487732" exec-time="727" queue-time="0" op-digest="6b9a0b448092aa2dd1ebdcecaf4efb1a"/>
          </lrm_resource>
          <lrm_resource id="app" type="app" class="ocf" provider="lab">
            <lrm_rsc_op id="app_last_0" operation_key="app_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;17:11:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="47" rc-code="0" op-status="0" interval="0" last-rc-change="1799487759" exec-time="24" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="app_monitor_10000" operation_key="app_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;12:1:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="23" rc-code="0" op-status="0" interval="10000" last-rc-change="1799487732" exec-time="46" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="redis-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="redis-address_last_0" operation_key="redis-address_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:4:7:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:7;6:4:7:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="31" rc-code="7" op-status="0" interval="0" last-rc-change="1799487738" exec-time="325" queue-time="0" op-digest="3144b9c16f899c1c66b65dfd355b6cc1"/>
          </lrm_resource>
          <lrm_resource id="redis" type="redis" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="redis_last_0" operation_key="redis_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="22:14:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="-1:193;22:14:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1799487763" exec-time="0" queue-time="0" op-digest="7e2f753671bf1e86998338902248255f" op-secure-params="  user  " op-secure-digest="7e2f753671bf1e86998338902248255f"/>
            <lrm_rsc_op id="redis_monitor_25000" operation_key="redis_monitor_25000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="26:6:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;26:6:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="44" rc-code="0" op-status="0" interval="25000" last-rc-change="1799487750" exec-time="897" queue-time="0" op-digest="86fa562e132d54be011f13ec97de1cdd" op-secure-params="  user  " op-secure-digest="86fa562e132d54be011f13ec97de1cdd"/>
          </lrm_resource>
          <lrm_resource id="redis-lag" type="replica-lag" class="ocf" provider="forewarn">
            <lrm_rsc_op id="redis-lag_last_0" operation_key="redis-lag_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="54:13:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;54:13:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="61" rc-code="0" op-status="0" interval="0" last-rc-change="1799487762" exec-time="222" queue-time="0" op-digest="28040ef346edd2e2585a8a7cd7d1c98d"/>
            <lrm_rsc_op id="redis-lag_monitor_5000" operation_key="redis-lag_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="54:4:0:e6424077-ac02-4fee-8671-2b30dea3cedc" transition-magic="0:0;54:4:0:e6424077-ac02-4fee-8671-2b30dea3cedc" exit-reason="" on_node="node-a" call-id="39" rc-code="0" op-status="0" interval="5000" last-rc-change="1799487739" exec-time="1112" queue-time="0" op-digest="ac4ce5e5532b4ae348a2c4753df3b8b9"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
