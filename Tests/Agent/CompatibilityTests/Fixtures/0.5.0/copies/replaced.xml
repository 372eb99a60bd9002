<cib validate-with="pacemaker-3.9" admin_epoch="2" epoch="15" num_updates="6" crm_feature_set="3.16.1" cib-last-written="Sat Jan  9 09:47:41 2027" update-origin="node-b" update-client="crm_attribute" update-user="root" have-quorum="1" dc-uuid="2">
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
      <cluster_property_set id="forewarn-primary-pg-absent">
        <nvpair id="forewarn-primary-pg-absent-1" name="pg-left-behind-node-a" value="primary 1799488060"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node-a">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-pg-data-status" name="pg-data-status" value="LATEST"/>
          <nvpair id="nodes-1-master-pg" name="master-pg" value="1001"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node-b">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-pg-data-status" name="pg-data-status" value="DISCONNECT"/>
          <nvpair id="nodes-2-master-pg" name="master-pg" value="1001"/>
        </instance_attributes>
      </node>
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
      <clone id="pg-clone">
        <meta_attributes id="pg-clone-meta">
          <nvpair id="pg-clone-promotable" name="promotable" value="true"/>
          <nvpair id="pg-clone-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="pg" class="ocf" provider="heartbeat" type="pgsqlms">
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
          <nvpair id="pg-address-ip" name="ip" value="10.61.0.101"/>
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
      <rsc_location id="ban-fence-a" rsc="fence-a" node="node-a" score="-INFINITY"/>
      <rsc_location id="ban-fence-b" rsc="fence-b" node="node-b" score="-INFINITY"/>
      <rsc_location id="pg-nodes" rsc="pg-clone">
        <rule id="pg-nodes-rule" score="-INFINITY" boolean-op="and">
          <expression id="pg-nodes-1" attribute="#uname" operation="ne" value="node-a"/>
          <expression id="pg-nodes-2" attribute="#uname" operation="ne" value="node-b"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="pg-address-with-primary" rsc="pg-address" with-rsc="pg-clone" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="pg-promote-then-address" first="pg-clone" first-action="promote" then="pg-address" then-action="start" symmetrical="false"/>
      <rsc_order id="pg-demote-then-address" first="pg-clone" first-action="demote" then="pg-address" then-action="stop" symmetrical="false" kind="Optional"/>
      <rsc_colocation id="pg-lag-with-primary" rsc="pg-lag" with-rsc="pg-clone" with-rsc-role="Promoted" score="INFINITY" influence="false"/>
      <rsc_location id="forewarn-primary-pg" rsc="pg-clone">
        <rule id="forewarn-primary-pg-rule" score="-INFINITY" role="Promoted">
          <expression id="forewarn-primary-pg-last" attribute="#uname" operation="ne" value="node-b"/>
          <expression id="forewarn-primary-pg-behind" attribute="pg-promotable" operation="not_defined"/>
        </rule>
      </rsc_location>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="default-resource-stickiness" name="resource-stickiness" value="1000"/>
      </meta_attributes>
    </rsc_defaults>
    <alerts>
      <alert id="forewarn-primary-pg-alert" path="/usr/lib/forewarn/promotion-alert">
        <select>
          <select_resources/>
        </select>
        <instance_attributes id="forewarn-primary-pg-alert-parameters">
          <nvpair id="forewarn-primary-pg-alert-resource" name="resource" value="pg"/>
        </instance_attributes>
      </alert>
    </alerts>
  </configuration>
  <status>
    <node_state id="1" uname="node-a" in_ccm="false" crmd="offline" crm-debug-origin="send_stonith_update" join="down" expected="down"/>
    <node_state id="2" uname="node-b" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-.forewarn-outside-guests" name="#forewarn-outside-guests" value="none"/>
          <nvpair id="status-2-forewarn-level" name="forewarn-level" value="0"/>
          <nvpair id="status-2-pg-lag-status" name="pg-lag-status" value="unknown"/>
          <nvpair id="status-2-pg-promotable" name="pg-promotable" value="true"/>
          <nvpair id="status-2-forewarn-fenced-node-a" name="forewarn-fenced-node-a" value="1799488058 pending"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="pg-lag" type="pgsql-lag" class="ocf" provider="forewarn">
            <lrm_rsc_op id="pg-lag_last_0" operation_key="pg-lag_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="51:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;51:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="44" rc-code="0" op-status="0" interval="0" last-rc-change="1799488058" exec-time="11" queue-time="0" op-digest="06845ad428d5f52650f99251ff81fb71"/>
            <lrm_rsc_op id="pg-lag_monitor_5000" operation_key="pg-lag_monitor_5000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="52:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;52:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="56" rc-code="0" op-status="0" interval="5000" last-rc-change="1799488059" exec-time="130" queue-time="0" op-digest="97248bda0ad734ee71faf23d8fe72202"/>
          </lrm_resource>
          <lrm_resource id="fence-a" type="fence_forewarn" class="stonith">
            <lrm_rsc_op id="fence-a_last_0" operation_key="fence-a_start_0" operation="start" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="4:1:0:8c9bcce2-a38e-4546-ac14-554c6f69459d" transition-magic="0:0;4:1:0:8c9bcce2-a38e-4546-ac14-554c6f69459d" exit-reason="" on_node="node-b" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1799488032" exec-time="38" queue-time="0" op-digest="a89aa1435bba4bd882612f541b32c38f" op-secure-params="  passwd password  " op-secure-digest="a89aa1435bba4bd882612f541b32c38f"/>
            <lrm_rsc_op id="fence-a_monitor_10000" operation_key="fence-a_monitor_10000" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="5:1:0:8c9bcce2-a38e-4546-ac14-554c6f69459d" transition-magic="0:0;5:1:0:8c9bcce2-a38e-4546-ac14-554c6f69459d" exit-reason="" on_node="node-b" call-id="19" rc-code="0" op-status="0" interval="10000" last-rc-change="1799488032" exec-time="60" queue-time="0" op-digest="ddc020c334f2469f531ff53510818b97" op-secure-params="  passwd password  " op-secure-digest="ddc020c334f2469f531ff53510818b97"/>
          </lrm_resource>
          <lrm_resource id="pg-address" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="pg-address_last_0" operation_key="pg-address_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="44:3:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;44:3:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="66" rc-code="0" op-status="0" interval="0" last-rc-change="1799488061" exec-time="132" queue-time="0" op-digest="3144b9c16f899c1c66b65dfd355b6cc1"/>
            <lrm_rsc_op id="pg-address_monitor_10000" operation_key="pg-address_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="45:3:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;45:3:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="68" rc-code="0" op-status="0" interval="10000" last-rc-change="1799488061" exec-time="60" queue-time="0" op-digest="b27eb5dc1c7cf4abc454c0b8bfde55b2"/>
          </lrm_resource>
          <lrm_resource id="pg" type="pgsqlms" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="pg_last_0" operation_key="pg_promote_0" operation="promote" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:1:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;17:1:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="60" rc-code="0" op-status="0" interval="0" last-rc-change="1799488059" exec-time="538" queue-time="1" op-digest="d185497b814d0142466723731328e913" op-force-restart="  recovery_template datadir pgdata  " op-restart-digest="00850a6c3ac54411ea10f2afc11d3eaa"/>
            <lrm_rsc_op id="pg_monitor_15000" operation_key="pg_monitor_15000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="19:2:8:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:8;19:2:8:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="64" rc-code="8" op-status="0" interval="15000" last-rc-change="1799488061" exec-time="315" queue-time="0" op-digest="fcdaf0b2ea2d50ed610d06094fbf755b"/>
          </lrm_resource>
          <lrm_resource id="fence-b" type="fence_forewarn" class="stonith">
            <lrm_rsc_op id="fence-b_last_0" operation_key="fence-b_monitor_0" operation="monitor" crm-debug-origin="build_active_RAs" crm_feature_set="3.16.1" transition-key="6:0:7:8c9bcce2-a38e-4546-ac14-554c6f69459d" transition-magic="0:7;6:0:7:8c9bcce2-a38e-4546-ac14-554c6f69459d" exit-reason="" on_node="node-b" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1799488032" exec-time="0" queue-time="0" op-digest="444aeed05fc7d0d8b41bc8a32340b10a" op-secure-params="  passwd password  " op-secure-digest="444aeed05fc7d0d8b41bc8a32340b10a"/>
          </lrm_resource>
          <lrm_resource id="vip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;8:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="46" rc-code="0" op-status="0" interval="0" last-rc-change="1799488058" exec-time="116" queue-time="0" op-digest="71174f4c6eacbc77a80ed2f12ed1d923"/>
            <lrm_rsc_op id="vip_monitor_10000" operation_key="vip_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;9:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="48" rc-code="0" op-status="0" interval="10000" last-rc-change="1799488058" exec-time="175" queue-time="0" op-digest="6b9a0b448092aa2dd1ebdcecaf4efb1a"/>
          </lrm_resource>
          <lrm_resource id="app" type="app" class="ocf" provider="lab">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;11:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="50" rc-code="0" op-status="0" interval="0" last-rc-change="1799488058" exec-time="39" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="app_monitor_10000" operation_key="app_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" transition-magic="0:0;12:0:0:ccaabcd9-e581-4136-ab9c-57fd88b38878" exit-reason="" on_node="node-b" call-id="52" rc-code="0" op-status="0" interval="10000" last-rc-change="1799488058" exec-time="7" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
