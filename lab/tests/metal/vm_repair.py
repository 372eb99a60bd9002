"""Faults and repairs that a virtual machine on DRBD must survive without a restart."""

import re

from fwmetal import nested, vm_guide
from fwmetal.drill import Drill
from fwmetal.server import Server

from . import vm_steps as steps

KEYS: str = "~/.ssh/authorized_keys"
# Long enough for the resource agent to begin the copy.
SHORT_MIGRATION_SECONDS: int = 60


def set_fencing(server: Server, policy: str) -> None:
    """Only in the kernel, so that reading DRBD's files cannot reveal it."""
    server.run(f"drbdsetup disk-options {steps.REPLICA} --fencing={policy}")


def set_migration_timeout(server: Server, seconds: int) -> None:
    operation = f'<op id="vm1-migrate_to-interval-0s" timeout="{seconds}s"/>'
    server.run(f"cibadmin --modify --scope resources --xml-text '{operation}'")


def check_hosts(drill: Drill, headline: str, *faults: str) -> None:
    """Runs the unit on both nodes, and waits until each one's status shows the result."""

    def shown(server: Server) -> bool:
        text = " ".join(server.attempt("forewarn status")[1].split())
        drill.check(text.startswith(headline) and all(fault in text for fault in faults), text)
        return True

    drill.rack.both(lambda server: server.run("systemctl start forewarn-check-host", 300))
    drill.rack.both(lambda server: drill.wait(f"{headline} on {server.name}", lambda: shown(server)))
    drill.mark(f"both nodes say {headline}")


def host_faults(drill: Drill) -> None:
    active, idle = steps.roles(drill)
    drill.inject(f"{idle.name} rejects root's key, and its DRBD fencing is off")
    idle.run(f"mv {KEYS} {KEYS}.off")
    set_fencing(idle, "dont-care")
    check_hosts(
        drill,
        "NOT PROTECTED",
        f"{active.name} cannot log in to libvirt on {idle.name}",
        f"DRBD resource vm1 on {idle.name} has no working fencing",
    )
    idle.run(f"mv {KEYS}.off {KEYS} && drbdadm adjust vm1")
    check_hosts(drill, "PROTECTED")
    steps.intact(drill, active)


def replace_disk(drill: Drill) -> None:
    active, idle = steps.roles(drill)

    def replace() -> None:
        steps.writes_on(drill, idle)
        steps.swap_disk(drill, active)
        code, _ = active.attempt("systemctl is-active corosync pacemaker")
        drill.check(code != 0, f"{active.name} started the cluster at boot after leaving it")
        steps.partition(active)

    drill.inject(f"the disk of {active.name} is replaced")
    vm_guide.follow(drill.rack, "Replace a disk", active, replace=replace)
    drill.check(active.run("drbdadm dstate vm1") == "UpToDate/UpToDate", "rejoin returned before the resynchronisation")
    states = active.run("systemctl is-enabled corosync pacemaker")
    drill.check("disabled" not in states, f"after rejoin, Corosync and Pacemaker are {states.split()}")
    steps.intact(drill, idle)


def overdue_migration(drill: Drill) -> None:
    active, idle = steps.roles(drill)
    set_migration_timeout(active, SHORT_MIGRATION_SECONDS)
    # The first attempt fails, as it does while libvirt restarts.
    override = "/run/systemd/system/forewarn-abort-migration.service.d"
    fails_once = r'[Service]\nExecStartPre=+sh -c "! mkdir /run/abort-failed"\n'
    active.run(f"mkdir -p {override} && printf '{fails_once}' >{override}/once.conf && systemctl daemon-reload")
    with steps.migration_throttled(active):
        drill.inject(f"{active.name} gets hot, and its migration is too slow")
        active.sensor(1, 93)
        journal = "journalctl -f -n all -o cat -u forewarn-abort-migration"
        drill.note(active.run(f"grep -m 1 'Aborted the overdue migration of vm1' <(exec timeout 400 {journal})", 430))
        drill.mark("aborted")
        log = active.run("journalctl -o cat -u forewarn-abort-migration")
        drill.check("restart counter is at 1" in log, f"systemd did not repeat the abort: {log}")
        drill.rack.ledger.next_write(active, 30)
    set_migration_timeout(active, 1200)
    steps.writes_on(drill, idle)
    active.sensor(1, 45)
    drill.rack.protected("act")
    steps.intact(drill, idle)


def split_brain(drill: Drill) -> None:
    active, idle = steps.roles(drill)
    with steps.link_cut(drill, active):
        nested.wait_drbd(idle, "ro:Secondary/Unknown ds:Outdated")
        drill.inject(f"{idle.name} is forced to Primary, and erases an acknowledged sector")
        # The fence-peer handler would delay the promotion by two minutes.
        set_fencing(idle, "dont-care")
        erase = f"dd if=/dev/zero of={steps.REPLICA} seek=1 count=1 oflag=direct"
        idle.run(f"drbdadm primary --force vm1 && drbdadm resume-io vm1 && {erase}")
        nested.wait_drbd(idle, "ro:Secondary/Unknown")
        drill.mark("demoted by Pacemaker")
        idle.run("crm_resource --wait --timeout 300s", 360)
        set_fencing(idle, "resource-and-stonith")
    drill.wait("the split brain", lambda: any("StandAlone" in each.run("cat /proc/drbd") for each in (active, idle)))
    reports = drill.rack.both(lambda server: " ".join(server.attempt("forewarn doctor", 300)[1].split()))
    named = [text for text in reports if "FAIL drbd-split-brain: DRBD resource vm1 has a split brain" in text]
    # The node that notices first may disconnect before the other has compared the copies.
    drill.check(named, f"doctor does not name the split brain: {reports}")
    drill.note(f"doctor names the split brain on {len(named)} of 2 nodes")
    vm_guide.follow(drill.rack, "Resolve a split brain", active)
    steps.intact(drill, active)


def undo(drill: Drill) -> None:
    active, _ = steps.roles(drill)
    drill.inject("the guest is returned to libvirt")
    vm_guide.follow(drill.rack, "Return the guest to libvirt", active)
    configuration = active.run("cibadmin --query --scope configuration")
    drill.check(not re.search("VirtualDomain|forewarn-protect", configuration), "the cluster still has the guest")
    drill.check(active.run("virsh list --name --persistent --no-autostart") == "vm1", "not defined without autostart")
    drill.check(steps.REPLICA in active.run("virsh domblklist vm1 --inactive"), "the guest would restart on old data")
    drill.rack.both(lambda server: server.run("test ! -e /etc/libvirt/vm1.xml"))
    steps.intact(drill, active)
    drill.wait("the warning", lambda: "guests outside the cluster: vm1" in str(active.status().get("alarms")))
    active.run("virsh destroy vm1")
