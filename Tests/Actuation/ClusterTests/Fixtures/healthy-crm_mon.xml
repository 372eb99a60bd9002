<pacemaker-result api-version="2.25" request="crm_mon -1 --output-as=xml --inactive --include=none,dc,options,nodes,resources">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2026-11-22 22:32:22Z"/>
  <summary>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="node-b" id="2" with_quorum="true" mixed_version="false"/>
    <cluster_options stonith-enabled="true" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="30000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="node-a" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="false" resources_running="6" type="member"/>
    <node name="node-b" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="true" resources_running="2" type="member"/>
  </nodes>
  <resources>
    <resource id="fence-a" resource_agent="stonith:fence_ipmilan" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="node-b" id="2" cached="true"/>
    </resource>
    <resource id="fence-b" resource_agent="stonith:fence_ipmilan" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="node-a" id="1" cached="true"/>
    </resource>
    <group id="svc" number_resources="2" managed="true" disabled="false">
      <resource id="vip" resource_agent="ocf:heartbeat:IPaddr2" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="node-a" id="1" cached="true"/>
      </resource>
      <resource id="app" resource_agent="ocf:pacemaker:Dummy" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="node-a" id="1" cached="true"/>
      </resource>
    </group>
    <clone id="db-clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="db" resource_agent="ocf:pacemaker:Stateful" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="node-b" id="2" cached="true"/>
      </resource>
      <resource id="db" resource_agent="ocf:pacemaker:Stateful" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="node-a" id="1" cached="true"/>
      </resource>
    </clone>
    <group id="dbsvc" number_resources="2" managed="true" disabled="false">
      <resource id="d1" resource_agent="ocf:pacemaker:Dummy" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="node-a" id="1" cached="true"/>
      </resource>
      <resource id="d2" resource_agent="ocf:pacemaker:Dummy" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="node-a" id="1" cached="true"/>
      </resource>
    </group>
  </resources>
  <status code="0" message="OK"/>
</pacemaker-result>
