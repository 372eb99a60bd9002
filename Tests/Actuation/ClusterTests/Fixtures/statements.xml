<pacemaker-result api-version="2.25" request="attrd_updater -Q -A -n forewarn-agent --output-as=xml">
  <attribute name="forewarn-agent" value="{&quot;v&quot;:1}" host="node-b"/>
  <attribute name="forewarn-agent" value="{&quot;a&quot;:&quot;b \&quot; &lt;&quot;}" host="node-a"/>
  <status code="0" message="OK"/>
</pacemaker-result>
