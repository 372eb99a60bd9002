"""A virtual machine on DRBD, set up by docs/guide/replicated-vm.md, survives a warning and a crash."""

import re
import time

from fwlab.shell import Violation, boottime
from fwmetal import libvirt, nested, profile, vm_guide
from fwmetal.drill import Drill
from fwmetal.rack import Rack
from fwmetal.sectors import Ledger
from fwmetal.server import Server

from . import vm_steps as steps
from .install import UNITS

MEMORY_LIMIT_KB: int = 60_000
HEARTBEAT: str = 'heartbeat_interval = "30s"\npeer_time_to_live = "2m"\n'
# A monitor that times out on a busy emulator would stop the guest.
MONITOR: str = '<op id="vm1-monitor-interval-30s" interval="120s" timeout="300s"/>'
# Its SSH login keeps both emulated processors busy for up to a minute.
TIMER: str = "forewarn-check-host.timer"
LATE_PING: str = "ping-timeout 300; ping-int 45;"
SWITCH_SECONDS: int = 150
CHECKS: set[str] = {"guest-definition", "drbd-protocol", "drbd-fencing", "migration-login"}


def prepare(rack: Rack) -> None:
    """Replaces the pair's service with libvirt and a guest, and removes the image's shared SSH key.

    The agents stay stopped until the guest runs, to save time.
    """
    rack.both(lambda server: server.run("systemctl stop 'forewarn*'", 300))
    rack.online()
    rack.a.run("crm_resource --resource replica --meta --set-parameter target-role --parameter-value Stopped")
    rack.both(libvirt.install)
    rack.a.run("crm_resource --wait", 300)
    for path in ("//constraints/*[@rsc='service' or @then='service']", "//resources/*[@id='service' or @id='replica']"):
        rack.a.run(f'cibadmin --delete-all --force --xpath "{path}"')
    rack.both(lambda server: server.run("rm /etc/drbd.d/records.res ~/.ssh/* && modprobe --remove drbd"))
    rack.both(steps.partition)
    nested.define(rack.a)


def start_agents(server: Server) -> None:
    """With the probes' default intervals and fewer heartbeats, which leaves processor time for libvirt."""
    text = server.run(f"cat {profile.FILE}") + "\n"
    server.write(profile.FILE, text.replace(profile.senses(), "").replace("[cluster]\n", f"[cluster]\n{HEARTBEAT}"))
    server.run(f"systemctl start {UNITS} forewarn-monitor forewarn-stall", 300)
    server.run(f"systemctl is-active {TIMER} && systemctl mask --now --no-reload {TIMER}")


def exchange_keys(rack: Rack) -> None:
    for server in rack.servers:
        rack.other(server).write("~/.ssh/authorized_keys", server.run("cat ~/.ssh/id_ed25519.pub") + "\n", append=True)


def refuses_data(drill: Drill, server: Server, command: str) -> None:
    server.run(f"mke2fs -q -t ext4 {steps.SPARE}")
    backing = server.place / "nvme"
    before = backing.read_bytes()
    code, text = server.attempt(command.replace(steps.DEVICE, steps.SPARE), vm_guide.TIMEOUT)
    drill.check(code == 1 and "holds data (ext4)" in text, f"a device with data gave exit {code}: {text}")
    if backing.read_bytes() != before:
        raise Violation(f"{steps.SPARE} was refused, but changed")
    drill.note(text.strip())


def protect(drill: Drill) -> None:
    rack = drill.rack
    prepare(rack)
    rack.ledger = Ledger()
    vm_guide.follow(rack, "Exchange SSH keys", rack.a, keys=lambda: exchange_keys(rack))
    (block,) = vm_guide.blocks("Protect the guest")
    commands = vm_guide.commands(rack, block, rack.a)
    checksum = rack.a.run(f"sha256sum {nested.IMAGE}")
    refuses_data(drill, *commands[0])
    drill.inject("the guest is protected")
    for server, command in commands:
        vm_guide.enter(server, f"/usr/bin/time -f %M -o /tmp/peak {command}")
        peak = int(server.run("cat /tmp/peak"))
        drill.note(f"peak RSS of protect and its children on {server.name}: {peak} kB")
        drill.check(peak < MEMORY_LIMIT_KB, f"protect took {peak} kB")
    steps.writes_on(drill, rack.a)
    steps.intact(drill, rack.a)
    drill.check(rack.a.run(f"sha256sum {nested.IMAGE}") == checksum, "the original image has changed")
    drill.check("Nothing to change" in vm_guide.enter(*commands[0]), "a repeated run changed something")
    rack.a.run(f"cibadmin --modify --scope resources --xml-text '{MONITOR}'")
    rack.both(start_agents)
    rack.protected("act")
    drill.check(vm_guide.enter(rack.a, "forewarn status").startswith("PROTECTED"), "status does not say PROTECTED")
    for text in rack.both(lambda server: vm_guide.enter(server, "forewarn doctor")):
        passed = set(re.findall(r"^OK +([a-z-]+):", text, re.MULTILINE))
        drill.check(text.startswith("READY") and CHECKS <= passed, f"doctor is not READY, or omits {CHECKS - passed}")


def refuses_virsh(drill: Drill, active: Server, idle: Server) -> None:
    """DRBD is primary on both servers, so only the packaged hook prevents a second writer."""
    drill.check("libvirtd (enforce)" in idle.run("cat /proc/$(pidof libvirtd)/attr/current"), "AppArmor is off")
    name = active.run("virsh list --name").strip()
    for server, command in (
        (active, f"migrate --live {name} qemu+ssh://{idle.name}/system"),
        (idle, f"create /etc/libvirt/{name}.xml"),
    ):
        drill.inject(f"virsh {command} on {server.name}")
        told = server.run(f"! virsh {command} 2>&1", 300)
        drill.check(f"crm_resource --move --resource {name} --node {idle.name}" in told, f"virsh says: {told}")
    drill.check(not idle.run("virsh list --name").strip(), "the guest runs twice")


def live_migration(drill: Drill) -> None:
    active, idle = steps.roles(drill)
    refuses_virsh(drill, active, idle)
    drill.inject(f"the BMC of {active.name} reports a hot processor")
    active.sensor(1, 93)
    steps.writes_on(drill, idle)
    active.sensor(1, 45)
    drill.rack.protected("act")
    steps.intact(drill, idle)


def switch_restart(drill: Drill) -> None:
    """For longer than the idle node's fence handler yields. The guest continues where it is."""
    active, _ = steps.roles(drill)
    steps.restart_switch(drill, SWITCH_SECONDS)
    steps.intact(drill, active)


def switch_restart_migrating(drill: Drill) -> None:
    """The same during a live migration, which fails. The guest leaves the hot node afterwards."""
    active, idle = steps.roles(drill)
    with steps.migration_throttled(active):
        active.sensor(1, 93)
        drill.wait("the migration", lambda: "vm1" in idle.run("virsh list --name"), steps.MOVE_SECONDS)
        steps.restart_switch(drill, SWITCH_SECONDS)
    steps.writes_on(drill, idle)
    active.sensor(1, 45)
    drill.rack.protected("act")
    steps.intact(drill, idle)


def host_crash(drill: Drill) -> None:
    active, idle = steps.roles(drill)
    steps.crash(drill, active)
    steps.writes_on(drill, idle)
    drill.wait("the check of its event log", lambda: "no hardware" in idle.attempt("forewarn events")[1])
    drill.check(idle.unit("forewarn-check-fenced", "Result") == "success", "the check's service failed")
    vm_guide.follow(drill.rack, "When a node crashes", active)
    drill.mark("recovered")
    drill.check(idle.run("drbdadm dstate vm1") == "UpToDate/UpToDate", "recover returned before the resynchronisation")
    steps.intact(drill, idle, restarts=1)


def notices_late(drill: Drill, late: Server) -> bool:
    """Cuts the link. The idle copy must become outdated; returns whether its fence handler did that."""
    active, idle = steps.roles(drill)
    marks = "journalctl -o cat -t drbd-fence-peer | grep -c 'marking this copy' || true"
    before = idle.run(marks)
    # DRBD notices by a ping that gets no answer. The peer's pings make a waiting node read its new interval.
    late.run(f"sed -i 's/ping-timeout 30;/{LATE_PING}/' /etc/drbd.d/vm1.res && drbdadm adjust vm1")
    time.sleep(12)
    with steps.link_cut(drill, active):
        nested.wait_drbd(idle, "ro:Secondary/Unknown ds:Outdated")
        drill.mark(f"the copy of {idle.name} is outdated")
        # With such different timeouts, the nodes' attempts to connect would keep missing each other.
        late.run(f"sed -i 's/{LATE_PING}/ping-timeout 30;/' /etc/drbd.d/vm1.res && drbdadm adjust vm1")
    steps.intact(drill, active)
    return bool(idle.run(marks) != before)


def active_notices_first(drill: Drill) -> None:
    """Pacemaker demotes the idle node before that has noticed, so DRBD calls no handler there."""
    drill.check(not notices_late(drill, steps.roles(drill)[1]), "the idle node noticed before it was demoted")


def idle_notices_first(drill: Drill) -> None:
    drill.check(notices_late(drill, steps.roles(drill)[0]), "the idle node's handler did not outdate its copy")


def stale_copy(drill: Drill) -> None:
    """The only current copy is lost with its node. The guest must wait for that node."""
    active, idle = steps.roles(drill)
    with steps.link_cut(drill, active):
        nested.wait_drbd(idle, "ro:Secondary/Unknown ds:Outdated")
        drill.check(nested.is_banned(idle), "no constraint bans the outdated copy")
        steps.crash(drill, active)
        off = boottime()
        drill.rack.offline(active)
        # Longer than DRBD's monitor interval, after which the promotion score could change.
        time.sleep(40)
        idle.run("crm_resource --wait", 300)
        if drill.rack.ledger.since(off) or idle.run("virsh list --name") or "Primary" in idle.run("drbdadm role vm1"):
            raise Violation(f"{idle.name} took over with stale data")
        drill.note(idle.attempt("forewarn status")[1].splitlines()[0])
    vm_guide.follow(drill.rack, "When a node crashes", active)
    # The cluster may choose either node once the copies are equal.
    steps.intact(drill, steps.roles(drill)[0], restarts=1)
