<pacemaker-result api-version="2.25" request="stonith_admin --history node-a --output-as=xml">
  <list name="fencing history" count="1">
    <fence_event action="off" target="node-a" client="stonith_admin.1458" origin="node-b" status="success" delegate="node-b" completed="2026-11-22 22:33:58Z"/>
  </list>
  <status code="0" message="OK"/>
</pacemaker-result>
