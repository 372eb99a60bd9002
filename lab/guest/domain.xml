<domain type="qemu">
  <name>vm1</name>
  <uuid>f02e3a24-0000-4000-8000-000000000001</uuid>
  <memory unit="MiB">160</memory>
  <vcpu>1</vcpu>
  <os>
    <type arch="x86_64" machine="pc">hvm</type>
    <kernel>/var/lib/libvirt/images/vmlinuz</kernel>
    <initrd>/var/lib/libvirt/images/initrd</initrd>
    <cmdline>console=ttyS0 quiet mitigations=off no_timer_check cryptomgr.notests -- idle</cmdline>
  </os>
  <features><acpi/></features>
  <cpu mode="custom" match="exact"><model>qemu64</model></cpu>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <controller type="usb" model="none"/>
    <memballoon model="none"/>
    <disk type="network" device="disk">
      <driver name="qemu" type="raw" cache="none"/>
      <source protocol="nbd" name="mirror"><host name="127.0.0.1" port="10810"/></source>
      <target dev="vda" bus="virtio"/>
    </disk>
    <interface type="bridge">
      <mac address="52:54:00:64:00:64"/>
      <source bridge="guests"/>
      <model type="virtio"/>
    </interface>
    <serial type="file"><source path="/var/log/libvirt/vm1.console" append="on"/><target port="0"/></serial>
    <serial type="udp"><source mode="connect" host="10.63.0.254" service="7001"/><target port="1"/></serial>
  </devices>
</domain>
